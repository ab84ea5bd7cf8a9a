# Archives of each format are on the machine before ccm sees them. They go into a directory that has bin/ already, without `creates`.
# Right: each is unpacked once, without its server. A dry run says so, and an undo takes it back.
# Tier: slow
need zip xz zstd bzip2
mkdir -p app/bin; echo 1 >app/bin/tool; ln -s tool app/bin/alias
manifest <<<'- file: [/srv/app.tgz: {ensure: present, source: app.tgz}]
- archive: [/srv/app.tgz: {ensure: present, url: /srv/app.tgz, extract_parent: /usr/local, strip: 1}]'
tar czf app.tgz app
applies --undoable m.yaml; has_text /usr/local/bin/alias 1; stable
ends 0 ccm undo; [ ! -e /usr/local/bin/tool ] || fail "the undo has left the program"
cp app.tgz /srv
applies --noop m.yaml; grep -q 'Would have extracted' out.txt && [ ! -e /usr/local/bin/tool ] || fail "the dry run: $(cat out.txt)"
applies --undoable m.yaml; has_text /usr/local/bin/tool 1
ends 0 ccm undo; [ -e /srv/app.tgz ] && [ ! -e /usr/local/bin/tool ] || fail "the second undo is wrong"
applies; has_text /usr/local/bin/tool 1

# unpacks NAME [PROPERTIES]: /srv/NAME must be unpacked into /opt/NAME, once.
unpacks() {
    mkdir -p "/opt/$1/bin"; echo other >"/opt/$1/bin/other"
    manifest <<<"- archive: [/srv/$1: {ensure: present, extract_parent: /opt/$1, ${2:-url: 'http://127.0.0.1:9/$1'}}]"
    applies; stable
}
for name in a.tar a.tar.gz a.tar.xz a.tar.zst a.tar.bz2; do tar caf /srv/$name -C app .; done
(cd app && zip -qry /srv/a.zip .)
for name in a.tar a.tar.gz a.tar.xz a.tar.zst a.tar.bz2 a.zip; do unpacks $name; has_text /opt/$name/bin/alias 1; done
gzip <app/bin/tool >/srv/tool.gz; unpacks tool.gz; has_text /opt/tool.gz/tool 1
mkdir -p spool/in; tar cf /srv/empty.tar spool; unpacks empty.tar; [ -d /opt/empty.tar/spool/in ] || fail "the directories are missing"
cp app.tgz /srv/sum.tgz; unpacks sum.tgz "url: 'http://127.0.0.1:9/a.tgz', mode: '0600', checksum: '$(sha256sum <app.tgz | cut -c-64)'"
has_text /opt/sum.tgz/app/bin/tool 1; has_modes 600 /srv/sum.tgz

# The site has a newer release than the machine.
cp app.tgz /srv/old.tgz; echo 2 >app/bin/tool; tar czf new.tgz app
unpacks old.tgz 'url: new.tgz'; has_text /opt/old.tgz/app/bin/tool 2

# The file of another user is unpacked only if the manifest vouches for it.
need python3
mkdir www; cp new.tgz www; python3 -m http.server 8123 --bind 127.0.0.1 --directory www >server.txt 2>&1 & listens 8123
for name in theirs owner same; do install -o nobody app.tgz /srv/$name.tgz; done
unpacks theirs.tgz "url: 'http://127.0.0.1:8123/new.tgz'"; has_text /opt/theirs.tgz/app/bin/tool 2
unpacks owner.tgz "url: 'http://127.0.0.1:9/a.tgz', owner: nobody"; has_text /opt/owner.tgz/app/bin/tool 1
unpacks same.tgz 'url: /srv/same.tgz'; has_text /opt/same.tgz/app/bin/tool 1
kill $!

# An image.
need busybox; busybox_system disk; mkdir -p disk/{srv,usr/local/bin}
manifest <<<'- file: [/srv/new.tgz: {ensure: present, source: new.tgz}]
- archive: [/srv/new.tgz: {ensure: present, url: /srv/new.tgz, extract_parent: /usr/local, strip: 1}]'
applies --root disk m.yaml; has_text disk/usr/local/bin/tool 2; stable --root disk m.yaml
