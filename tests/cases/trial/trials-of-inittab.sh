# Trials under BusyBox's init add a line to inittab, or replace the file, with and without a final newline.
# Right: a boot undoes the first. The others can be undone and confirmed, and leave exactly the wanted file.
. "$LIB/busybox-init.sh"
busybox_init; cp /etc/inittab before
is_like() { cmp "$1" /etc/inittab || fail "inittab has: $(cat /etc/inittab)"; }
manifest <<<'- line: [agent: {path: /etc/inittab, line: "::respawn:/usr/bin/ccm agent"}]'
quietly one_boot 'ccm apply --confirm-within 10m m.yaml'; next_boot; is_like before
manifest <<<'- file: [/etc/inittab: {ensure: present, source: inittab}]'
for end in '\n' ''; do
    cp before /etc/inittab; { cat before; printf "::ctrlaltdel:/sbin/reboot$end"; } >inittab
    applies --confirm-within 10m m.yaml; ends 0 ccm undo; is_like before
    applies --confirm-within 10m m.yaml; ends 0 ccm confirm; is_like inittab; stable
done
