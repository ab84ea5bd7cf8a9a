# A router has an overlay on JFFS2, and a kernel before 4.8.
# Right: an open trial still reserves space for its undo, and the undo frees it.
. "$LIB/old-kernels.sh"
state_on_an_overlay; old_version
echo old >/etc/motd
manifest <<'END'
- file:
    - /etc/motd: { content: "new\n" }
END
ends 0 on_jffs2 $OLD ccm apply --confirm-within 10m --allow-irreversible m.yaml
[ -n "$(reserves)" ] || fail "the trial has no reserve"
ends 0 $OLD ccm undo
grep -q old /etc/motd || fail "the trial is not undone"
[ -z "$(reserves)" ] || fail "the reserve stays: $(reserves)"
