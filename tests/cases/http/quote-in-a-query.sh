# The query of an address has quotation marks, and the proxy is named without a scheme and with a final slash. curl takes both.
# Right: the file is installed. A secret stays hidden in an error, also if it is sent encoded.
. "$LIB/raw-server.sh"
. "$LIB/secret-data.sh"
raw_server <<'END'
is_known = request.startswith(b'get http://files.test/list?job=%22web%22 ')
peer.sendall(b'HTTP/1.1 %s\r\nContent-Length: 3\r\n\r\none' % (b'200 OK' if is_known else b'404 Not Found'))
END
export http_proxy=${RAW#http://}/
manifest <<<"- file: [/srv/list: {source: 'http://files.test/list?job=\"web\"'}]"
applies; has_text /srv/list one

for place in / '/?key='; do
    with_secrets "{password: 'correct \"horse'}" <<<"- file: [/srv/list: {source: 'http://files.test$place\${ Data.password }'}]"
    refuses 4 404; exits 1 grep -q horse out.txt || fail "the secret is shown: $(grep -m1 horse out.txt)"
done
