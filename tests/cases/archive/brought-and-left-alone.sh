# Archives are on the machine before ccm sees them. One was unpacked by hand; ccm cannot unpack the others.
# Right: all are stable. Of the first, only the start is read. The others get a warning with the reason.
need zip strace
mkdir -p app/man; echo 1 >app/tool; echo text >app/man/page; head -c 8M /dev/urandom >app/data
# stays NAME [PROPERTIES]: /srv/NAME must not be unpacked into /opt.
stays() { manifest <<<"- archive: [/srv/$1: {ensure: present, url: 'http://127.0.0.1:9/$1', extract_parent: /opt, $2}]"; stable; }
# warns NAME TEXT
warns() { stays "$1"; [ "$(grep WARN out.txt | grep -c "$2")" = 1 ] && [ ! -e /opt/app ] || fail "$1: $(cat out.txt)"; }
tar czf /srv/a.tgz app/tool app/data
head -c 1M /srv/a.tgz >/srv/cut.tgz; warns cut.tgz truncated
zip -qP word /srv/locked.zip app/tool; warns locked.zip encrypted
gzip <app/data | head -c 1M >/srv/data.gz; warns data.gz truncated
ln -s share/man /opt/man; tar cf /srv/man.tar -C app man; warns man.tar '/opt/man is a file, a symlink'
ln -s /etc/shadow app/link; tar cf /srv/link.tar app; warns link.tar outside_links
chmod 4755 app/tool; tar cf /srv/setuid.tar app/tool; warns setuid.tar setuid
stays a.tgz 'strip: 2'

tar xf /srv/a.tgz -C /opt; stays a.tgz; exits 1 grep WARN out.txt || fail "a warning"
ends 0 strace -f -o calls.txt -P /srv/a.tgz -e trace=read ccm apply m.yaml
bytes=$(awk '/read/ {sum += $NF} END {print sum + 0}' calls.txt)
[ "$bytes" -gt 0 ] && [ "$bytes" -lt 500000 ] || fail "$bytes bytes were read"
