# A file gets a disk's UUID from a command. The disk is replaced, and later it is missing.
# Right: a dry run shows the new value, a failed or silent command writes nothing, and `ccm check` runs no command.
. "$LIB/counted.sh"
program probe 'cat /srv/uuid'; echo AAAA >/srv/uuid
strict <<'M'
- file:
    - /srv/conf: {ensure: present, mode: "0644", content: "UUID={{ output('/opt/probe | head -1') }};"}
    - /srv/default: {ensure: present, content: "{{ output('exit 3', 'none') }}"}
    - /srv/yes: {ensure: present, control: {if: "succeeds('test -s /srv/conf')"}}
    - /srv/no: {ensure: present, control: {if: "succeeds('no-such-program')"}}
M
applies; has_text /srv/conf 'UUID=AAAA;'; has_text /srv/default none
[ -e /srv/yes ] && [ ! -e /srv/no ] || fail "succeeds() is wrong"
: >/opt/probe.calls; ends 0 ccm check m.yaml; calls probe 0
stable; calls probe 1
ends 0 ccm apply --noop --detailed-exitcodes m.yaml
echo BBBB >/srv/uuid; applies --noop --diff m.yaml
grep -q '^+UUID=BBBB' out.txt || fail "the dry run misses the new value"
applies; rm /srv/uuid
ends 4 ccm apply m.yaml; has_text /srv/conf 'UUID=BBBB;'
