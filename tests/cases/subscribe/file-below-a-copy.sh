# An overlay is copied. Some of its files have a resource of their own below the copy, and commands subscribe to them.
# Right: a command runs once when the copy has changed its file, and never for another file.
mkdir -p overlay/app; for name in a.conf b.conf seed other; do echo one >overlay/app/$name; done
manifest <<'END'
- file:
    - /srv: {ensure: directory, source: overlay, recurse: true}
    - /srv/app/a.conf: {ensure: present, source: overlay/app/a.conf}
    - /srv/app/b.conf: {ensure: present, mode: "0644", alias: b}
    - /srv/app/seed: {ensure: present, source: overlay/app/seed, replace: false}
- exec:
    - echo path >>/srv/refreshed: {provider: shell, refreshonly: true, subscribe: [file#/srv/app/a.conf]}
    - echo alias >>/srv/refreshed: {provider: shell, refreshonly: true, subscribe: [file#b]}
    - echo wildcard >>/srv/refreshed: {provider: shell, refreshonly: true, subscribe: ["file#/srv/app/*.conf"]}
    - echo seed >>/srv/refreshed: {provider: shell, refreshonly: true, subscribe: [file#/srv/app/seed]}
END
refreshes() {
    : >/srv/refreshed; applies; stable
    [ "$(xargs </srv/refreshed)" = "$1" ] || fail "refreshed '$(xargs </srv/refreshed)', not '$1'"
}
refreshes 'path alias wildcard'
echo two >overlay/app/a.conf; refreshes 'path wildcard'
echo two >overlay/app/b.conf; refreshes 'alias wildcard'
echo two >overlay/app/other; refreshes ''
# Many files are written as one group, into an old directory or a new one.
for number in {1..100}; do echo $number >overlay/app/$number; done
echo three >overlay/app/a.conf; refreshes 'path wildcard'
rm -r /srv/app; refreshes 'path alias wildcard'

echo four >overlay/app/a.conf; applies m.yaml --undoable; : >/srv/refreshed
ends 0 ccm undo
[ "$(cat /srv/app/a.conf)" = three ] || fail "the undo leaves '$(cat /srv/app/a.conf)'"
[ "$(xargs </srv/refreshed)" = 'path wildcard' ] || fail "the undo refreshes '$(xargs </srv/refreshed)'"
