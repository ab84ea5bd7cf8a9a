# A card is mounted read-only, and changed with --root.
# Right: the path of --remount is one of the card, which is read-only again afterwards.
mkdir card && mount -t tmpfs none card && mkdir card/{etc,proc,dev,run,sys,tmp} && mount -o remount,ro card
manifest <<<'- file: [/etc/motd: {ensure: present, content: hello}]'
refuses 4 '`--remount /`' --root card m.yaml
applies --root card --remount / m.yaml
[ "$(cat card/etc/motd)" = hello ] || fail "not written"
[ "$(findmnt -no VFS-OPTIONS,FS-OPTIONS card | grep -ow ro | wc -l)" = 2 ] || fail "$(findmnt card)"
