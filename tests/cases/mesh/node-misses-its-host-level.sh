# A factory applies the machine gw19 to a common image. Its value is in a level by host name, as in the guide.
# Right: the image gets the value that `mesh check` has checked.
. "$LIB/named-image.sh"
image card common
echo '- file: [/srv/poll: {content: "{{ Data.poll }}"}]' | manifest gw.yaml
printf '%s\n' 'data: {poll: 60}' 'hierarchy: {order: ["host:{{ Facts.host.info.hostname }}"]}' 'overrides: {"host:gw19": {poll: 7}}' >>gw.yaml
echo 'machines: {gw19: {manifest: gw.yaml}}' >mesh.yaml
ends 0 ccm mesh apply --node gw19 --root card
grep -qsx 7 card/srv/poll || fail "the image has poll=$(cat card/srv/poll)"
