# A machine of a mesh has only modules, and gets data from a server. It is given a manifest that only allows that, as the upgrade steps say.
# Right: its bundle is signed and applied. Without modules, that manifest is still refused.
. "$LIB/web.sh"
serve; hostname gw; mkdir -p modules/mark /etc/choria/ccm/keys
ends 0 ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub
echo "resources: [file: [/etc/out: {content: '{{ Data.word ?? \"signed\" }}'}]]" >modules/mark/module.yaml
echo 'machines: {gw: {modules: [mark], manifest: own.yaml}}' >mesh.yaml; echo 'data: {word: server}' >/srv/data.yaml
for list in '' ', resources: []'; do
    echo "ccm: {allow_warnings: [unsigned-data]$list}" >own.yaml; rm -f /srv/gw.ccm /etc/out
    ends 0 ccm mesh compose --all -o /srv --key site.key
    applies $WEB/gw.ccm --hiera $WEB/data.yaml; has_text /etc/out server
    ends 0 ccm mesh apply; has_text /etc/out signed
done
printf 'ccm:\n  allow_warnings: [unsigned-data]\nresources: [file: [/etc/net: {content: up}]]\n' >own.yaml; ends 1 ccm mesh check
echo 'ccm: {resources: []}' >own.yaml; echo 'machines: {gw: {manifest: own.yaml}}' >mesh.yaml; ends 1 ccm mesh check
grep -q 'must contain resources' out.txt || fail "another error: $(head -1 out.txt)"
