# A machine's host name is not its name in the roster. One image is given the name as a fact, and one never reads it.
# Right: both get their value without a warning.
. "$LIB/named-image.sh"
. "$LIB/slips.sh"
image a common; image b common
echo '- file: [/srv/poll: {content: "{{ Data.poll }}"}]' | manifest plain.yaml
printf '%s\n' '  strict: true' 'data: {poll: 60}' >>plain.yaml
{ cat plain.yaml; printf '%s\n' 'hierarchy: {order: ["host:{{ Facts.host.info.hostname }}"]}' 'overrides: {"host:gw19": {poll: 7}}'; } >gw.yaml
echo 'machines: {gw19: {manifest: gw.yaml}, gw20: {manifest: plain.yaml}}' >mesh.yaml
ends 0 ccm mesh apply --node gw19 --fact host.info.hostname=gw19 --root a; unwarned
ends 0 ccm mesh apply --node gw20 --root b; unwarned
grep -qsx 7 a/srv/poll && grep -qsx 60 b/srv/poll || fail "a value is wrong"
