# A BusyBox board's site manages /etc/inittab. A trial changes another file first, and then the power fails.
# Right: the boot undoes the trial, however inittab is written. An inittab that is right already is no change, and gets no warning.
# Tier: slow
. "$LIB/busybox-init.sh"
busybox_init; cp /etc/inittab .; echo old >/etc/gate.conf
{ cat inittab; echo ::ctrlaltdel:/sbin/reboot; } >longer
# is_undone RESOURCE CHANGES
is_undone() {
    manifest <<<"- file: [/etc/gate.conf: {ensure: present, content: new}]
- $1"
    ends 0 one_boot 'ccm apply --confirm-within 10m m.yaml'; has_text /etc/gate.conf new
    grep -qE "Changed Resources: *$2\$" out.txt || fail "not $2 changes with $1"
    [ "$2" = 2 ] || exits 1 grep 'a boot needs it' out.txt || fail "a false warning"
    next_boot; has_text /etc/gate.conf old; cmp inittab /etc/inittab || fail "inittab differs after $1"
}
is_undone 'file: [/etc/inittab: {ensure: present, source: inittab}]' 1
is_undone "file: [/etc/inittab: {ensure: present, content: \"{{ file('inittab') }}\"}]" 1
is_undone 'file: [/etc/inittab: {ensure: present, source: longer}]' 2
is_undone "exec: [cp $PWD/longer /etc/inittab: {undo: 'true'}]" 2
is_undone 'line: [others: {path: /etc/inittab, ensure: absent, pattern: "^::sysinit:/usr"}]' 2
