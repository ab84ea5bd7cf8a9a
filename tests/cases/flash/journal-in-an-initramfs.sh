# A run with --undo-on-failure, on a system that lives in a ramfs.
# Right: it is applied, and can be undone.
mkdir /etc.ram; mount -t ramfs none /etc.ram; cp -a /etc/{passwd,group,alternatives} /etc.ram; mount --move /etc.ram /etc
mount -t ramfs none /var/lib
echo old >/etc/motd
manifest <<<'- file: [/etc/motd: {ensure: present, content: new}]'
applies --undo-on-failure m.yaml
grep -q new /etc/motd || fail "nothing has changed"
ends 0 ccm undo
grep -q old /etc/motd || fail "the run is not undone"
