# One run formats a disk, and puts its UUID into fstab. A mount's device is computed when its manifest is loaded.
# Right: that works in a role, and `strict` still checks the rest. A top manifest is refused with that advice, and runs nothing.
. "$LIB/counted.sh"
program blkid 'cat /srv/uuid'; program mkfs 'printf AAAA >/srv/uuid'; mkdir disk
manifest disk/manifest.yaml <<'M'
- mount: [/srv/data: {ensure: present, options: nofail, device: "UUID={{ output('/opt/blkid') }}"}]
- file: [/srv/note: {ensure: present, content: "{{ jet('note.jet') }}"}]
M
strict <<'M'
- exec: [/opt/mkfs: {creates: /srv/uuid}]
- apply: [disk: {}]
M
echo '[[ x( ]]' >disk/note.jet; refuses 1 note.jet; calls mkfs 0; echo note >disk/note.jet
applies --render m.yaml; ends 0 ccm check m.yaml; calls blkid 0
applies --noop m.yaml; applies; grep -q '^UUID=AAAA /srv/data ' /etc/fstab || fail "fstab lacks the disk"; stable
: >/opt/blkid.calls; refuses 1 role disk; ends 1 ccm check disk; calls blkid 0
