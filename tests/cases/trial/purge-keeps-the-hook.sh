# A trial purges the directory that holds its own boot hook, or removes that directory.
# Right: the purge leaves the hook, and the removal fails.
need systemctl
units=/etc/systemd/system
rm -rf $units; mkdir -p $units source; touch $units/old.txt source/new.txt
manifest <<<"- file: [$units: {ensure: directory, source: source, recurse: true, purge: true}]"
applies --confirm-within 10m m.yaml
[ ! -e $units/old.txt ] || fail "nothing is purged"
[ -e $units/sysinit.target.wants/ccm-undo.service ] || fail "the hook is purged"
ends 0 ccm confirm
manifest <<<"- file: [$units: {ensure: absent, force: true}]"
refuses 4 'must stay' --confirm-within 10m m.yaml
