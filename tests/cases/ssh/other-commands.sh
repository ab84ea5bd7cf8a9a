# `ensure` and `status` with --host, and flags that mean something on the target.
# Right: files of data are read here, paths are those of the target, and what could be either is refused.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201; installed
echo '{{ Data.word }}' >content; echo 'data: {word: here}' >.hiera
ends 0 ccm ensure file /srv/a --host gate --content-file content
[ "$(on gate cat /srv/a)" = here ] || fail "the target has: $(on gate cat /srv/a)"
ends 0 ccm status file /srv/a --host gate --json; says '"size": 5'
ends 1 ccm ensure file /srv/b --host gate --source content; says 'content is not sent with --host'
ends 1 ccm ensure file /srv/b --host gate --session s; says 'a session and --host'
ends 1 ccm facts --sudo; says '--sudo needs --host'

on gate mkdir -p /srv/disk/etc /srv/disk/run
mkdir site; echo plain >site/plain; echo 'data: {name: from-variable}' >data.yaml
manifest site/manifest.yaml <<<'- file: ["/etc/{{ Data.name }}": {ensure: present, source: plain}]'
export CCM_HIERA_DATA=data.yaml
applies --host gate --root /srv/disk --info site; says 'level=INFO msg="facts gathered"'
[ "$(on gate cat /srv/disk/etc/from-variable)" = plain ] || fail "--root was not applied there"
applies --host gate --render site; says 'name: /etc/from-variable'
echo 'require_signature: true' | install -D -m 644 /dev/stdin /etc/choria/ccm/policy.yaml
one_line 1 'site/manifest.yaml is refused: only signed bundles' --host gate site
