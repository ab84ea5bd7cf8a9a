# A site has sample pages for trying it out. On the real machine, a fact chooses a folder of that machine instead.
# Right: the site is published, and works there.
. "$LIB/nats-server.sh"
server
quietly ccm bundle keygen -s ~/key -p ~/key.pub; echo 'machines: {nas: {manifest: nas.yaml}}' >mesh.yaml
mkdir sample /opt/pages; touch sample/demo /opt/pages/real
manifest nas.yaml <<<'- file: [/srv/pages: {ensure: directory, recurse: true, source: "{{ Data.pages }}"}]'
cat >>nas.yaml <<'END'
data: {pages: sample}
hierarchy: {order: ["place:{{ Facts.place ?? 'desk' }}"]}
overrides: {"place:shop": {pages: /opt/pages}}
END
ends 0 ccm mesh publish FLEET --key ~/key
applies obj://FLEET/nas.ccm --node nas --key ~/key.pub --fact place=shop
[ "$(ls /srv/pages)" = real ] || fail "the pages are not there"
