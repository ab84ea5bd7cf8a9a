# A directory that an archive has filled is purged.
# Right: the files go, with a warning that names `keep`. A purge elsewhere does not warn.
. "$LIB/repository.sh"
mkdir -p server/{bin,webapps} webapps /opt/other; touch server/{bin/run,webapps/sample} webapps/shop /opt/other/old
tar czf server.tgz server
manifest <<'END'
- archive: [/srv/server.tgz: {ensure: present, url: server.tgz, extract_parent: /srv, creates: /srv/server/bin/run}]
- file: {name: "{{ Item }}", each: [/srv/server/webapps, /opt/other], ensure: directory, source: webapps, recurse: true, purge: true}
END
applies; says 'from /srv/server/webapps that archive#/srv/server.tgz'; says '`keep`'; hides 'from /opt/other'
[ "$(ls /srv/server/webapps)" = shop ] || fail "the server has: $(ls /srv/server/webapps)"
stable; hides '`keep`'
manifest <<<'- file: [/opt/other: {ensure: directory, source: webapps, purge: true}]'
refuses 1 '`source`'; says '`recurse: true`'
