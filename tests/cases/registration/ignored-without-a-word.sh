# The user removes a registration by another spelling of its address, or sets a client certificate without its key.
# Right: ccm says that this has no effect.
. "$LIB/nats-server.sh"
server
quietly ccm registration init
entry="--cluster c --protocol http --service web --port 80 --address"
ccm registration create $entry ::1
ccm registration rm --force $entry 0::1 2>&1 | grep -q 'no such entry' || fail "the entry stays without a warning"
ends 0 ccm registration rm --force $entry ::1; ! grep -q 'no such entry' out.txt || fail "a removal warns"
CCM_CLIENT_CERT=own.pem ccm registration query 2>&1 | grep -q CCM_CLIENT_KEY || fail "the certificate is ignored without a warning"
