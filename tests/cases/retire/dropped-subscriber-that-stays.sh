# A file leaves a site together with the services that follow it, by its name or by a wildcard.
# Right: a package's service that runs is reloaded once. A stopped one stays stopped, and the site's own is only stopped.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
boot_systemd; mkdir /srv/conf
for name in named wild idle other; do
    printf '%s\n' '[Service]' 'ExecStart=/bin/sleep 1000' "ExecReload=/bin/sh -c 'echo read \$(ls /srv/conf) >>/srv/$name'" >/lib/systemd/system/$name.service
done
revision <<'END'
- file:
    - /srv/conf/a: {content: x}
    - /srv/b: {content: x}
    - /etc/systemd/system/own.service: {content: "[Service]\nExecStart=/bin/sleep 1000\n"}
- service:
    - named.service: {on_change: reload, subscribe: ["file#/srv/conf/a"]}
    - wild: {on_change: reload, subscribe: ["file#/srv/conf/*"]}
    - idle: {subscribe: ["file#/srv/conf/a"]}
    - own: {subscribe: ["file#/srv/conf/a"]}
    - other: {on_change: reload, subscribe: ["file#/srv/b"]}
END
applies; stable; systemctl stop idle
revision <<<'- file: [/srv/b: {content: x}]'
applies --noop m.yaml; reports service#wild reload
grep -q 'service#own.*restart' out.txt && fail "the dry run restarts a service that it retires"
applies; has_text /srv/named read; has_text /srv/wild read; gone /srv/other
for name in idle own; do exits 0 test "$(systemctl is-active $name)" = inactive || fail "$name runs"; done
stable; has_text /srv/wild read
grep -q service /var/lib/ccm/sites && fail "the record still has a service"
true
