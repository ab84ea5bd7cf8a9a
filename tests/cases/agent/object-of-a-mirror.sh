# A site's server mirrors the bucket SITES as EDGE, and has no SITES itself. `nats object get` reads the mirror.
# Right: ccm reads it too.
. "$LIB/nats-server.sh"
need nats
server; quietly nats context select CCM; quietly nats object add SITES
mkdir site; manifest site/manifest.yaml <<<'- file: [/srv/state: {content: one}]'
tar czf site.tgz site; quietly nats object put --no-progress SITES site.tgz
quietly nats req '$JS.API.STREAM.CREATE.OBJ_EDGE' '{"name": "OBJ_EDGE", "allow_direct": true, "allow_rollup_hdrs": true,
    "mirror": {"name": "OBJ_SITES", "subject_transforms": [{"src": "$O.SITES.>", "dest": "$O.EDGE.>"}]}}'
within 20 nats object get EDGE site.tgz -O copy --no-progress -f >/dev/null 2>&1 || fail "setup: nats cannot read the mirror"
quietly nats object del -f SITES
applies obj://EDGE/site.tgz
has_text /srv/state one
