# A user translates `rm -f /etc/ssh/ssh_host_*`, so that the boards of one image do not share their host keys.
# Right: the name is literal, so nothing is removed. The resource fails if the pattern has a match, and else warns. A `control` ends both.
. "$LIB/levels.sh"
for resource in 'file: [/srv/key_*: {ensure: absent}]' 'link: [/srv/key_*: {ensure: absent}]' 'file: [/srv/*/key: {ensure: absent}]' \
    'line: [/srv/key_*: {ensure: absent, line: x}]' 'file: ["/srv/{{ Item }}": {ensure: absent, each: [old, "key_*"]}]'; do
    manifest <<<"- $resource"
    is plain 'not a wildcard'
done
mv m.yaml role.yaml && manifest <<<'- apply: [role.yaml: {}]'
is plain 'not a wildcard'
touch /srv/key_ed25519
refuses 4 'not a wildcard'
ends 4 ccm ensure file '/srv/key_*' absent
grep -q 'not a wildcard' out.txt || fail "ccm ensure says nothing: $(cat out.txt)"
[ -e /srv/key_ed25519 ] || fail "the name was expanded"
for resource in 'file: [/srv/key_*: {ensure: absent, control: {if: "true"}}]' 'file: [/srv/key_*: {ensure: present}]' \
    'swap: ["*": {ensure: absent, control: {if: "false"}}]'; do
    manifest <<<"- $resource"
    is silent ''
done
manifest <<<'- swap: ["*": {ensure: absent}]'
ends 0 ccm check m.yaml
[ "$(grep -ci warn out.txt)" = 0 ] || fail "the * of swap is a wildcard: $(cat out.txt)"
