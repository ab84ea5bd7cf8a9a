# A router has Linux 4.4 and an overlay on JFFS2. It is reset in a trial: first with --host, and then with its own ccm.
# Right: the next boot has a writable root, and undoes the trial. Such a kernel does not empty the overlay's workdir by itself.
# Systems: linux-4.4
. "$CHECKOUT/tests/system/boards/versatile/lib.sh"
boot OVERLAY=yes; runs_linux 4.4
holds "grep ' /overlay jffs2 ' /proc/mounts && echo old >/etc/motd && sync"

has_ended() { ends 0 "$@"; grep -q 'Z  undone ' out.txt; }
# is_undone_by_a_reset COMMAND...: the command shows the history.
is_undone_by_a_reset() {
    boot OVERLAY=yes
    within 30 on 'grep -x old /etc/motd' &>/dev/null || fail "the boot does not undo the trial: $(grep -a overlayfs: console.log)"
    holds "grep '^overlay / overlay rw,' /proc/mounts"
    # The undo ends after the boot.
    within 60 has_ended "$@" || fail "the undo does not end: $(cat out.txt)"
    says ' undone: '
}

# The trial replaces root's key, so the sender cannot confirm it. The board has only a script for its boot.
ssh-keygen -q -t ed25519 -N '' -f other
manifest <<END
- file:
    - /etc/motd: {content: "new\n"}
    - /root/.ssh/authorized_keys: {content: "$(cat other.pub)\n"}
END
ccm apply --host board --confirm-within 1h m.yaml >sender.txt 2>&1 &
sender=$!
within 60 grep -qs 'Changed Resources: *2' sender.txt || fail "the run does not end: $(cat sender.txt)"
exits 255 on true 2>/dev/null || fail "the login still works"
kill -KILL $sender; wait $sender 2>/dev/null
is_undone_by_a_reset ccm history --host board 1

manifest <<<'- file: [/etc/motd: {content: "new\n"}]'
holds 'cat >/tmp/m.yaml && /opt/ccm apply --confirm-within 1h /tmp/m.yaml && grep -x new /etc/motd' <m.yaml
is_undone_by_a_reset on /opt/ccm history 2
