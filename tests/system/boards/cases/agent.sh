# A board boots with an agent and a site.
# Right: the agent reboots once and finishes. Its next run changes nothing.
# Systems: busybox debian openwrt
. "$CHECKOUT/tests/system/boards/lib.sh"
install_site; enable_agent 'manifests: [/etc/ccm/site.yaml]'; switch_on
awaits 'ccm agent status --exit-code'
ends 0 on 'ccm agent run && ccm agent status'; says ' 0 changed'
is_finished 2
