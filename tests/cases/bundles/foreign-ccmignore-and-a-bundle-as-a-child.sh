# A site lies below another user's .ccmignore; a bundle is a child; another machine's manifest, without secrets, is broken.
# Right: the foreign file does not count, the caller goes on after the bundle, and the push works.
# Tier: slow
. "$LIB/ssh.sh"
mkdir -p /etc/choria/ccm/keys; quietly ccm bundle keygen -s /root/site.key -p /etc/choria/ccm/keys/site.pub
install -d -m 1777 open; mkdir open/{.git,site}; echo motd >open/.ccmignore; chown nobody open/.ccmignore open/.git
echo hello >open/site/motd; manifest open/site/gate.yaml <<<'- file: [/srv/motd: {ensure: present, source: motd}]'
ends 0 ccm bundle create open/site/gate.yaml -o gate.ccm --key /root/site.key
manifest <<<$'- apply: [gate.ccm: {}]\n- file: [/srv/after: {ensure: present, source: open/site/motd}]'
applies; has_text /srv/motd hello; has_text /srv/after hello
target gate 2201; cd open/site || exit; echo 'ccm: [' >nas.yaml
echo 'machines: {gate: {manifest: gate.yaml}, nas: {manifest: nas.yaml}}' >mesh.yaml
ends 0 ccm mesh push --only gate; has_text <(on gate cat /srv/motd) hello
