# A server sends a file in chunks. The first connection is closed within the line break or the size that follows a chunk.
# Right: ccm asks again, and installs the whole file.
. "$LIB/raw-server.sh"
raw_server <<'END'
import os
head, rest = b'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\none,', b'\r\n10\r\ntwo, three, four\r\n0\r\n\r\n'
if os.path.exists('length'):
    rest = rest[:int(open('length').read())]; os.remove('length')
peer.sendall(head + rest)
END
manifest <<<"- file: [/srv/list: {source: '$RAW/list'}]"
for length in 1 3 5 25; do echo $length >length; applies; has_text /srv/list 'one,two, three, four'; rm /srv/list; done
