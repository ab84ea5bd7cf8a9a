# The released ccm opens trials over ssh on a machine without room for ccm, and the sender is upgraded.
# Right: this ccm undoes the first trial. It closes the second after the old script has undone it, and keeps a later edit.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/board.sh"
released=${released:-ccm-released}
need $released
board
mkdir /opt/old; strip -o /opt/old/ccm "$(command -v $released)"
ln /opt/old/ccm "/opt/old/ccm-$($released --version)-$(uname -m)-unknown-linux-musl"
old_trial() {
    PATH=/opt/old:$PATH CCM_BINARIES=/opt/old open_trial
    [ "$(head -c 2 $BOARD/var/lib/ccm/ccm-for-boot)" = '#!' ] || fail "setup: the trial has no script"
    quietly cmp /opt/old/ccm /proc/"$(cat /opt/log/init)"/root/tmp/ccm-0/*/ccm
}
manifest <<<"$GATE"

old_trial
ends 0 ccm undo --host board
has_text $BOARD/etc/gate.conf old; [ "$(aboard 'cat /run/gate')" = old ] || fail "the service has the new file"
within 60 has_no_hook || fail "the hook stays after an undo"

old_trial; power_cut; gate_has old
echo edited >$BOARD/etc/gate.conf
ends 0 ccm history --host board; says 'Run 2 is undone: it was not confirmed before a reboot'
gate_has old; has_text $BOARD/etc/gate.conf edited
has_no_hook || fail "the hook stays after a boot"
applies --host board --confirm-within 1h m.yaml; says 'Run 3 is kept'
