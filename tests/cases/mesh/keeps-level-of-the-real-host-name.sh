# An image is applied with --node. Its own host name has an override too, and a file prints that name.
# Right: that override wins, and the fact stays.
. "$LIB/named-image.sh"
image card bench
echo '- file: [/srv/poll: {content: "{{ Facts.host.info.hostname }} {{ Data.poll }}"}]' | manifest gw.yaml
printf '%s\n' 'data: {poll: 60}' 'hierarchy: {order: ["host:{{ Facts.host.info.hostname }}"]}' 'overrides: {"host:gw19": {poll: 7}, "host:bench": {poll: 1}}' >>gw.yaml
echo 'machines: {gw19: {manifest: gw.yaml}}' >mesh.yaml
ends 0 ccm mesh apply --node gw19 --root card
grep -qsx 'bench 1' card/srv/poll || fail "the image has $(cat card/srv/poll)"
