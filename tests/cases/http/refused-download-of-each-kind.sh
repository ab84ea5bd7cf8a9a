# An archive and an object have a wrong checksum.
# Right: each is downloaded only twice. A new object is installed at once.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/nats-server.sh"
. "$LIB/traffic.sh"
need nats
web; server; noise app 200000; noise good 200000; tar czf www/app.tgz app
put() { quietly nats --context CCM object put FLEET "$1" --name app -f --no-progress; }
quietly nats --context CCM object add FLEET; put app
# is_fetched_twice TYPE NAME PROPERTIES
is_fetched_twice() {
    manifest <<<"- $1: [$2: {ensure: present, $3, checksum: '$(sha256sum <good | cut -c -64)'}]"
    for count in 1 1 0 0; do downloads $count app refuses 4 'the checksum of'; done
    [ ! -e /srv/app ] && [ ! -e /srv/app.tgz ] || fail "$1 has left a file"
}
is_fetched_twice archive /srv/app.tgz "url: '$WEB/app.tgz', extract_parent: /srv"
is_fetched_twice archive /srv/app.tgz "url: '$WEB/app.tgz?2', extract_parent: /srv, creates: /srv/app, cleanup: true"
is_fetched_twice file /srv/app "source: 'obj://FLEET/app'"
put good; installs good
