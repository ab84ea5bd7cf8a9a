# An object is a link into another bucket.
# Right: the content comes from that bucket, until the target is deleted.
. "$LIB/nats-server.sh"
need nats
# site TEXT: stores site.tgz, whose manifest writes this text into /srv/state.
site() {
    mkdir -p site; echo "- file: [/srv/state: {content: $1}]" | manifest site/manifest.yaml
    tar czf site.tgz site; nats object put --force --no-progress SITES site.tgz >/dev/null
}
# link BUCKET NAME TARGET: stores a link to an object of SITES, as the client libraries do.
link() {
    nats pub -q -H Nats-Rollup:sub "\$O.$1.M.$(printf %s "$2" | basenc --base64url)" \
        "{\"name\":\"$2\",\"bucket\":\"$1\",\"nuid\":\"link\",\"mtime\":\"0001-01-01T00:00:00Z\",\"options\":{\"link\":{\"bucket\":\"SITES\",\"name\":\"$3\"}}}"
}
server; quietly nats context select CCM; quietly nats object add SITES; site one
nats object add CHANNELS >/dev/null; link CHANNELS stable.tgz site.tgz
applies obj://CHANNELS/stable.tgz
grep -qs one /srv/state || fail "the site has not run"
nats object del -f SITES site.tgz >/dev/null
refuses 1 'not found' obj://CHANNELS/stable.tgz
