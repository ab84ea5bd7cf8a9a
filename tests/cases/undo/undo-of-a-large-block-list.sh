# A command with `undo: "true"` updates a block list of 2 MB below /etc. The machine has room for a copy.
# Right: the undo brings the old list back.
need systemctl
seq -f '0.0.0.0 host%g.example' 80000 >old; cp old /etc/blocked.hosts
manifest <<<'- exec: [sed -i s/host/other/ /etc/blocked.hosts: {undo: "true"}]'
applies --confirm-within 10m m.yaml
! cmp -s old /etc/blocked.hosts || fail "the command has not run"
ends 0 ccm undo
cmp -s old /etc/blocked.hosts || fail "the new list stays"
