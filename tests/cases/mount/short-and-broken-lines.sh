# An fstab has a short line, a line with a comment, and two broken lines.
# Right: one field of the first two can be set. A broken line can be replaced or removed, and blocks no other line.
need busybox
busybox_system disk
printf '%s\n' 'LABEL=a /a ext4 defaults' '/dev/sr0 /b udf,iso9660 user 0 0 # drive' 'LABEL=c /c noatime 0 2' 'LABEL=d /d ext4 rw, noatime 0 2' >disk/etc/fstab
manifest <<'EOF'
- mount:
    - /a: {options: nofail}
    - /b: {options: nofail}
    - /c: {device: LABEL=c, fstype: ext4, options: nofail}
    - /d: {ensure: absent}
EOF
applies --root disk m.yaml
[ "$(awk '{print $2, $4}' disk/etc/fstab | xargs)" = '/a nofail /b nofail /c nofail' ] || fail "$(cat disk/etc/fstab)"
