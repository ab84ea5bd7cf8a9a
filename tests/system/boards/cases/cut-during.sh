# The power fails during the shutdown, before the disk is unmounted.
# Right: --host takes the next boot for its reboot, and the refresh after the reboot happens once.
# Systems: busybox
. "$CHECKOUT/tests/system/boards/lib.sh"
holds 'cat >/etc/init.d/rcK' < <(printf '%s\n' '#!/bin/sh' 'touch /tmp/held; sleep 9999')
# With -n, only ccm flushes the disk.
sed -i 's/- reboot:/- reboot -n:/' site/site.yaml
ccm apply --host board site/site.yaml >out.txt 2>&1 &
awaits test -e /tmp/held; cut_power
wait $! || fail "$(cat out.txt)"
is_finished 2
