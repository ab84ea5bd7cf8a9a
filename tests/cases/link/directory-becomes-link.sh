# For a read-only root, a directory is replaced by a link into RAM.
# Right: `force` alone refuses, and names `remove_directory`. That refuses while something in the directory is needed.
# Else the dry run passes, the second run is stable, and an undo brings the directory back.
# Evidence: https://github.com/ansible/ansible/issues/7254
need mount
mkdir -p /srv/spool/old /run/spool; echo data >/srv/spool/old/file; ln -s /run/spool /srv/spool/out; ln -s spool/old /srv/alias
link() { echo "- link: [/srv/spool: {target: $1}]"; }
refused() { refuses 4 "$1" m.yaml --noop; refuses 4 "$1"; [ -f /srv/spool/old/file ] && [ ! -L /srv/spool ] || fail "the directory is gone"; }
link '/run/spool, force: true' | manifest; refused remove_directory
for target in spool/old /srv/alias /srv/spool/out /srv/spool/../other; do
  link "$target, remove_directory: true" | manifest; refused 'would be removed with it'
done
{ echo '- file: [/srv/spool/old/file: {ensure: present}]'; link '/run/spool, remove_directory: true'; } | manifest
refused 'move the link earlier'; ends 0 ccm check m.yaml
grep -qF '[resource-conflict]' out.txt || fail "the check says: $(cat out.txt)"
ends 1 ccm check --deny-warnings m.yaml
for first in 'file: [/srv/spool: {ensure: absent, force: true}]' 'exec: [clear: {command: rm -r /srv/spool}]'; do
  { echo "- $first"; link /run/spool; } | manifest; applies m.yaml --noop
  grep -q 'created the link, once' out.txt || fail "the dry run says: $(grep link# out.txt)"
done

{ link '/run/spool, remove_directory: true'; echo '- file: [/srv/spool/new: {ensure: present}]'; } | manifest
mkdir /srv/spool/disk; mount -t tmpfs none /srv/spool/disk
refuses 4 'is a mount point' m.yaml --noop
link '/run/spool, remove_directory: true' | manifest link.yaml; refuses 4 'is a mount point' link.yaml
umount /srv/spool/disk

applies m.yaml --noop; applies m.yaml --undoable; stable
[ "$(readlink /srv/spool)" = /run/spool ] && [ "$(ls /run/spool)" = new ] || fail "no link"
[ -z "$(find /srv -name '*.ccm')" ] || fail "a temporary directory is left"
ends 0 ccm undo
[ ! -L /srv/spool ] && [ "$(cat /srv/spool/old/file)" = data ] || fail "the directory is not back"
