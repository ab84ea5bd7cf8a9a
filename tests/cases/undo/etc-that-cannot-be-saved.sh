# A file is too large for the copy of /etc or for the journal, a name is not UTF-8, or the power fails during a command.
# Right: a file that does not fit into the journal comes back at once. The other runs are undone in part, with the reason.
# Tier: slow
need systemctl unshare
with() { manifest <<<"- exec: {name: edit, provider: shell, command: '$1', undo: 'true'}"; }
truncate -s 65M /etc/large; seq 300000 | tee list >/etc/list
with 'mv /etc/large /etc/moved; echo new | tee /etc/list /etc/small'; applies --confirm-within 10m m.yaml
ends 4 ccm undo; grep -q '/etc/large .*too large' out.txt || fail "the large file is not named: $(cat out.txt)"
rm /etc/moved || fail "the only copy of the large file is gone"
cmp list /etc/list && [ ! -e /etc/small ] || fail "the smaller files are not restored"

with 'rm /etc/large'
truncate -s 200K /etc/large; mkdir -p /etc/choria/ccm; echo 'max_size: 100K' >/etc/choria/ccm/undo.yaml
refuses 4 max_size --confirm-within 10m m.yaml
[ "$(stat -c %s /etc/large)" = 204800 ] || fail "the large file is lost"
mount -t tmpfs -o size=300K,mode=700 none /var/lib/ccm
refuses 4 'is undone:' --confirm-within 10m --allow-irreversible m.yaml
[ "$(stat -c %s /etc/large)" = 204800 ] || fail "the large file is lost on a small disk"
umount --lazy /var/lib/ccm; rm -r /var/lib/ccm/journal

touch /etc/$'odd\xff'; with 'rm /etc/odd*'; applies --confirm-within 10m m.yaml
ends 4 ccm undo; grep -q 'UTF-8: /etc/odd' out.txt || fail "the name: $(cat out.txt)"

with 'echo new >/etc/cut; sleep 9999'
unshare --pid --fork --mount-proc sh -c 'mount -t tmpfs -o mode=755 none /run
    ccm apply --confirm-within 10m m.yaml & until [ -e /etc/cut ] || ! kill -0 $!; do sleep 0.1; done'
ends 0 ccm history 2; grep -q 'in part' out.txt && grep -q 'power cut' out.txt || fail "the power cut: $(cat out.txt)"
