# A computed source names a single file that would not be sent.
# Right: the site is not published.
. "$LIB/nats-server.sh"
server
quietly ccm bundle keygen -s ~/key -p ~/key.pub; echo 'machines: {nas: {manifest: nas.yaml}}' >mesh.yaml
touch page; manifest nas.yaml <<<'- file: [/srv/page: {ensure: present, source: "{{ Data.page }}"}]'; echo 'data: {page: page}' >>nas.yaml
ends 1 ccm mesh publish FLEET --key ~/key; grep -q 'page would not be sent' out.txt || fail "another error: $(head -1 out.txt)"
