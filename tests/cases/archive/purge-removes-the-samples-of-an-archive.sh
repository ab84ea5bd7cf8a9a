# A server's archive brings sample applications. The site purges that one directory, as docs/reference/archive.md describes.
# Right: only the site's application is left.
mkdir -p server/{bin,webapps/samples} webapps; touch server/bin/run server/webapps/samples/index webapps/shop.war
tar czf server.tgz server
manifest <<'END'
- archive: [/srv/server.tgz: {ensure: present, url: server.tgz, extract_parent: /srv, creates: /srv/server/bin/run}]
- file: [/srv/server/webapps: {ensure: directory, source: webapps, recurse: true, purge: true}]
END
works; stable
[ "$(ls /srv/server/webapps)" = shop.war ] || fail "the server has: $(ls /srv/server/webapps)"
