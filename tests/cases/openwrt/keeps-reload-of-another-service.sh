# The user changes the file of an own service, whose script can reload.
# Right: the service is reloaded and not restarted, and there is no warning.
. "$LIB/netifd.sh"
booted_router; daemon relay 'echo started >>/run/relay' 'reload_service() { echo reloaded >>/run/relay; }'
/etc/init.d/relay start; : >/run/relay
manifest <<'END'
- file:
    - /etc/relay.conf: {content: "port 7\n"}
- service:
    - relay: {on_change: reload, subscribe: ["file#/etc/relay.conf"]}
END
applies; unwarned; [ "$(cat /run/relay)" = reloaded ] || fail "not one reload: $(xargs </run/relay)"
