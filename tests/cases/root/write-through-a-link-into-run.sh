# The resolv.conf of Buildroot is a link into /run, and the /var of OpenWrt is a link to /tmp.
# Right: a resource that writes through such a link fails, since the next boot discards the write. Below /var/run it only warns.
# No warning is given for a path that names the temporary directory, for the link itself, or for a removed file.
# Evidence: system/skeleton of Buildroot, package/base-files of OpenWrt
need busybox
rm -f /etc/resolv.conf && echo 'nameserver 127.0.0.2' >/etc/resolv.conf
busybox_system disk
mkdir -p disk/{run,tmp,var} tree && echo a >tree/a && tar -czf tree.tar.gz tree
ln -s ../run disk/var/run && ln -s ../tmp disk/var/log
run() { echo "ccm: {resources: [$1]}" >m.yaml; ends "${code:-0}" ccm apply --root disk "${@:2}" m.yaml; }
is_quiet() { run "$@"; ! grep 'a symlink leads' out.txt || fail "a warning for $1"; }
warns() { run "${@:2}"; [ "$(grep -c "a symlink leads into $1," out.txt)" = 1 ] || fail "$2: $(cat out.txt)"; }
fails() { code=4 warns "$@"; quietly grep -F '[lost-write]' out.txt; }

is_quiet 'link: [/etc/resolv.conf: {target: ../run/resolv.conf}]'
is_quiet 'file: [/run/note: {ensure: present, content: a}, /var/run/old: {ensure: absent}]'
is_quiet 'file: [/var/run: {ensure: directory}]'
is_quiet 'user: [pump: {home: /var/run/pump, only_keys: true, authorized_keys: []}]'
is_quiet 'mount: [/var/run/pump: {device: tmpfs, fstype: tmpfs}]'
is_quiet 'archive: [/var/run/tree.tar.gz: {ensure: present, url: tree.tar.gz, extract_parent: /srv}]'
is_quiet 'link: [/etc/resolv.conf: {ensure: absent}], line: [/etc/resolv.conf: {line: a, create: true}]' --noop
echo '#tmpfs /tmp tmpfs mode=1777 0 0' >disk/etc/fstab
is_quiet 'file: [/var/log/note: {ensure: present, content: a}]'
grep -qx a disk/tmp/note || fail "the file is not on the disk"

sed -i 's/^#//' disk/etc/fstab
is_quiet 'file: [/var/log/note: {content: b, allow_warnings: [lost-write]}]'
warns /tmp 'file: [/var/log/app: {ensure: directory}]'
fails /tmp 'file: [/var/log/note: {ensure: present, content: b}]'
rm disk/etc/fstab && ln -s /run/hostname disk/etc/hostname
fails /run 'hostname: [cellar: {}]'
fails /run 'line: [/etc/resolv.conf: {line: nameserver 127.0.0.3}]'
# The link leads to a copy of the running machine's file, which has this line already.
fails /run 'line: [/etc/resolv.conf: {line: nameserver 127.0.0.2}]'
fails /run 'line: [/etc/resolv.conf: {line: nameserver 127.0.0.2, ensure: absent}]'
fails /run 'file: [/etc/resolv.conf: {ensure: present, content: "nameserver 127.0.0.2\n"}]'
fails /run 'file: [/etc/resolv.conf: {ensure: present, content: a, follow: true}]'
warns /run 'file: [/var/run/app: {ensure: directory, source: tree, recurse: true}]'
warns /run 'link: [/var/run/users: {target: /etc/passwd}]'
warns /run 'scaffold: [/var/run/app: {ensure: present, source: tree}]'
is_quiet 'file: [/etc/resolv.conf: {ensure: present, content: a}]'
[ ! -L disk/etc/resolv.conf ] && grep -qx a disk/etc/resolv.conf || fail "the link was not replaced"

rm -r disk/var && ln -s tmp disk/var
is_quiet 'archive: [/tmp/tree.tar.gz: {ensure: present, url: tree.tar.gz, extract_parent: /opt}]'
fails /tmp 'archive: [/tmp/tree.tar.gz: {ensure: present, url: tree.tar.gz, extract_parent: /var}]'
key='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa'
fails /tmp "user: [ann: {home: /var/run/ann, authorized_keys: [$key]}]"
fails /tmp 'user: [bob: {home: /var/bob}]'
fails /tmp 'file: [/var/note: {ensure: present, content: a}]'

manifest <<<'- file: [/var/run/note: {ensure: present, content: a}]'
applies m.yaml
! grep 'a symlink leads' out.txt || fail "a warning on a running machine"
