# A role names a file after a disk that its caller formats. `strict`, `--select` and a trial all read that role before the disk exists.
# Right: each run works, `purge` spares the file, and `strict` asks the `control` of a file whose source is missing.
. "$LIB/counted.sh"
program mkfs 'echo AAAA >/srv/uuid'; mkdir disk empty /srv/d; touch empty/keep
manifest disk/manifest.yaml <<'M'
- file: {name: "/srv/d/{{ output('cat /srv/uuid') }}", alias: mark, ensure: present}
M
strict <<'M'
- exec: [/opt/mkfs: {creates: /srv/uuid, undo: rm /srv/uuid}]
- file: [/srv/d: {ensure: directory, source: empty, recurse: true, purge: true}]
- apply: [disk: {}]
- file: [/srv/after: {ensure: present, require: [file#mark]}]
- file: [/srv/never: {ensure: present, source: missing, control: {if: "succeeds('false')"}}]
M
touch missing; ends 0 ccm check m.yaml; grep -q 'not checked' out.txt || fail "the check says $(cat out.txt)"
rm missing; applies --noop m.yaml; calls mkfs 0
applies --select 'exec#/opt/mkfs' --select disk m.yaml; rm /srv/d/AAAA /srv/uuid || fail "--select has missed the role"
applies --confirm-within 10m m.yaml; ends 0 ccm confirm
has_text /srv/uuid AAAA; [ -e /srv/d/AAAA ] && [ -e /srv/after ] || fail "the trial has missed a file"
stable
