# The manifests are composed beside the roster, or have no relative path.
# Right: compose is silent. The bundle has the modules and the machine's manifest with its shared data.
. "$LIB/named-image.sh"
mkdir devices; echo 'data: {word: set}' >all.yaml
echo '- file: [/srv/state: {content: "{{ Data.word }}"}]' | manifest devices/gw.yaml
echo '  shared_data: [../all.yaml]' >>devices/gw.yaml
echo 'machines: {gw: {address: 10.0.0.1, modules: [network], manifest: devices/gw.yaml}, nas: {address: 10.0.0.2, modules: [network]}}' >mesh.yaml
ccm mesh compose --all -o . 2>err.txt && ccm mesh compose nas -o /srv/nas.yaml 2>>err.txt && [ ! -s err.txt ] || fail "$(head -1 err.txt)"
ends 0 ccm bundle keygen -s key -p key.pub
ends 0 ccm bundle create gw.yaml -o gw.ccm --key key
image card gw; applies gw.ccm --key key.pub --root card
grep -qs set card/srv/state && grep -qs nas card/etc/hosts || fail "the bundle lacks a part"
