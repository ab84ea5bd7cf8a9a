# A run with --root and --undo-on-failure is killed. The user first mounts the disk read-only.
# Right: the history shows that the run has ended, and the next call for that disk that can write undoes it.
need busybox
busybox_system /srv/disk && echo old >/srv/disk/etc/conf
mkdir /srv/disk/{proc,sys,dev,run}
manifest <<'EOF'
- file: [{/etc/conf: {ensure: present, content: "new\n"}}]
- exec: [{crash: {provider: shell, command: "kill -KILL $PPID", undo: "true"}}]
EOF
ends 137 ccm apply --root /srv/disk --undo-on-failure m.yaml
ends 0 ccm ensure exec /bin/true
mount -o bind,ro /srv/disk /srv/disk
ends 0 ccm history --root /srv/disk
grep -q '^1 .* aborted ' out.txt && grep -q new /srv/disk/etc/conf || fail "history: $(cat out.txt)"
umount /srv/disk
ends 0 ccm ensure --root /srv/disk exec /bin/true
grep -q old /srv/disk/etc/conf && [ -e /srv/disk/var/lib/ccm/journal/1.undone ] || fail "not undone: $(cat out.txt)"
