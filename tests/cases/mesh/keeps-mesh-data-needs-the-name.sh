# A machine of a mesh gets data from a server, beside its signed bundle. Its own manifest has a resource.
# Right: the bundle is applied only if that manifest allows `unsigned-data`.
. "$LIB/web.sh"
echo 'ccm: {resources: [file: [/etc/net: {content: up}]]}' >own.yaml
serve; hostname gw; mkdir -p modules/mark /etc/choria/ccm/keys
ends 0 ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub
echo "resources: [file: [/etc/out: {content: '{{ Data.word ?? \"signed\" }}'}]]" >modules/mark/module.yaml
echo 'machines: {gw: {modules: [mark], manifest: own.yaml}}' >mesh.yaml; echo 'data: {word: server}' >/srv/data.yaml
ends 0 ccm mesh compose --all -o /srv --key site.key
refuses 1 unsigned-data $WEB/gw.ccm --hiera $WEB/data.yaml
sed -i 's/{resources/{allow_warnings: [unsigned-data], resources/' own.yaml; rm /srv/gw.ccm
ends 0 ccm mesh compose --all -o /srv --key site.key
applies $WEB/gw.ccm --hiera $WEB/data.yaml; has_text /etc/out server
