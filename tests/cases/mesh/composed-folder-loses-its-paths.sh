# For offline devices, a release composes all machines into a folder, and signs each manifest.
# Right: the bundle has the machine's manifest.
. "$LIB/named-image.sh"
mkdir devices
echo '- file: [/srv/state: {content: set}]' | manifest devices/gw.yaml
echo 'machines: {gw: {address: 10.0.0.1, modules: [network], manifest: devices/gw.yaml}}' >mesh.yaml
ends 0 ccm mesh compose --all -o build
ends 0 ccm bundle keygen -s key -p key.pub
ends 0 ccm bundle create build/gw.yaml -o gw.ccm --key key
image card gw; applies gw.ccm --key key.pub --root card
grep -qs set card/srv/state || fail "the machine's manifest has not run"
