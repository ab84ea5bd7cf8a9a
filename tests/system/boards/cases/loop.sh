# A guard always wants a reboot. Its command, `reboot -f`, neither returns nor closes a connection.
# Right: --host stops after one reboot, and a boot script and the agent after three.
# Systems: busybox
. "$CHECKOUT/tests/system/boards/lib.sh"
manifest site/site.yaml <<<'- exec: [reboot -f: {reboots: true, unless: test -e /dev/vda, pure: true}]'
refuses 4 'after a reboot in this call' --host board site/site.yaml; has_boots 2
refuses 4 'after a reboot in this call' --host board --confirm-within 10m site/site.yaml; has_boots 3

install_site; enable_first_boot; switch_on; has_boots 4
ends 4 on ccm apply /etc/ccm/site.yaml; says '3 reboots in a row'

holds rm /etc/init.d/S99site; enable_agent 'manifests: [/etc/ccm/site.yaml]'; switch_on
awaits 'ccm agent status | grep "3 reboots in a row"'; has_boots 4
