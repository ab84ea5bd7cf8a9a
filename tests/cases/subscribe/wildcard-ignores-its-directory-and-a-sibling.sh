# A command subscribes to DIRECTORY/*. The mode of that directory changes, and so does a copy whose name begins like it.
# Right: the command does not run.
mkdir tree
site() {
    echo "$1" >tree/a
    manifest <<END
- file:
    - /srv/conf: {ensure: directory, mode: "$1"}
    - /srv/conf/a: {ensure: present}
    - /srv/conf-old: {ensure: directory, source: tree, recurse: true, purge: true}
- exec: [touch /srv/refreshed: {refreshonly: true, subscribe: ["file#/srv/conf/*"]}]
END
}
site 0755; applies; rm /srv/refreshed || fail "not refreshed for a new file"
site 0750; applies
[ ! -e /srv/refreshed ] || fail "refreshed without a change in the directory"
