# Two files leave a site. A command follows one by a wildcard; a service followed the other by its name.
# Right: both subscribers are refreshed in the same run, after the removal, and only once.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
boot_with_journal; mkdir /srv/{zones,hosts}
printf '%s\n' '[Service]' 'ExecStart=/bin/sleep 1000' "ExecReload=/bin/sh -c 'echo \$(ls /srv/hosts) >>/srv/served'" >/lib/systemd/system/web.service
systemctl start web || fail "setup: web does not start"
hosts() {
    revision <<END
- file:
    - "/srv/zones/{{ Item }}": {each: [$1], content: x}
    - "/srv/hosts/{{ Item }}": {each: [$1], content: x}
- exec:
    - load: {provider: shell, command: "echo \$(ls /srv/zones) >>/srv/loaded", refreshonly: true, subscribe: ["file#/srv/zones/*"]}
- service:
    - web: {on_change: reload, subscribe: [$2]}
END
    applies
}
hosts 'blog, shop' '"file#/srv/hosts/blog", "file#/srv/hosts/shop"'
hosts blog '"file#/srv/hosts/blog"'
for log in loaded served; do has_text /srv/$log $'blog shop\nblog'; done
stable
