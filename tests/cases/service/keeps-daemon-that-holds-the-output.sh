# An OpenRC script leaves a daemon that keeps the script's output open. Another script fails with a message.
# Right: the restart does not wait for that daemon, and the failure shows the message.
. "$LIB/alpine.sh"
openrc web broken
echo 'sleep 9999 &' >/run/hook-web; echo 'echo "port is taken" >&2; exit 1' >/run/hook-broken
manifest <<'END'
- file: [/etc/web.conf: {content: new}]
- service:
    - web: {provider: openrc, subscribe: ["file#/etc/web.conf"]}
    - broken: {provider: openrc, subscribe: ["file#/etc/web.conf"]}
END
refuses 4 'port is taken'
grep -q 'service#web refreshed' out.txt || fail "web is not restarted"
