# A router has an overlay on JFFS2, and a kernel before 4.8. Its owner starts a trial, and then reboots or loses power.
# Such a kernel mounts the overlay read-only if `work` in its workdir holds a file, so nothing could be undone.
# Right: there, an open trial has nothing in that directory.
. "$LIB/old-kernels.sh"
state_on_an_overlay; old_version
echo old >/etc/motd
manifest <<'END'
- file:
    - /etc/motd: { content: "new\n" }
END
ends 0 on_jffs2 $OLD ccm apply --confirm-within 1m --allow-irreversible m.yaml
grep -q new /etc/motd || fail "the trial has not begun"
left=$(find /overlay/work/work -type f)
[ -z "$left" ] || fail "the next boot mounts the overlay read-only, because of $left"
