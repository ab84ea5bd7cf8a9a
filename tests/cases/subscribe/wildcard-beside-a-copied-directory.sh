# Under `strict`, commands subscribe to wildcards in copied directories. A purge comes after its subscriber, and requires its files.
# Right: the manifest is accepted, "DIRECTORY/*.conf" ignores other copied files, and the purge works.
mkdir base empty; echo one >base/README
manifest <<'END'
- file:
    - /srv/app: {ensure: directory, source: base, recurse: true}
    - /srv/app/main.conf: {ensure: present}
    - /srv/sites/blog: {ensure: present, parents: true}
- exec:
    - touch /srv/restarted: {refreshonly: true, subscribe: ["file#/srv/app/*.conf"]}
    - touch /srv/reloaded: {refreshonly: true, subscribe: ["file#/srv/sites/*"]}
- file:
    - /srv/sites: {ensure: directory, source: empty, recurse: true, purge: true, require: ["file#/srv/sites/*"]}
END
echo '  strict: true' >>m.yaml
applies; stable; ends 0 ccm check m.yaml
rm /srv/restarted; echo two >base/README; applies
[ ! -e /srv/restarted ] || fail "restarted for a file that the wildcard does not match"
touch /srv/sites/old; applies; [ ! -e /srv/sites/old ] || fail "not purged"
