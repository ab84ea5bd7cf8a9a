# Dropbear makes a new host key after the reboot.
# Right: --host names the cause, and exits 4.
# Systems: busybox
. "$CHECKOUT/tests/system/boards/lib.sh"
holds 'echo "rm /etc/dropbear/*_key" >>/etc/init.d/rcK'
refuses 4 'another host key' --host board site/site.yaml
rm known_hosts; holds test ! -e /root/refreshes
applies --host board site/site.yaml
is_finished 2
