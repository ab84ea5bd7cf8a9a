# The power fails after a change, before the run has reached its reboot.
# Right: the next run still reboots, and the refresh after the reboot happens once.
# Systems: busybox
. "$CHECKOUT/tests/system/boards/lib.sh"
sed -i '/- reboot:/i\        - touch /tmp/held; sleep 9999: {provider: shell, onlyif: test -e /tmp/hold}' site/site.yaml
install_site
on 'touch /tmp/hold; ccm apply /etc/ccm/site.yaml' &
awaits test -e /tmp/held; cut_power
enable_first_boot; switch_on
awaits "test -e $DONE"
is_finished 2
