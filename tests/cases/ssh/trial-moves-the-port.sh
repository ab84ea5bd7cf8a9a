# A trial moves sshd to another port, and the open connection hangs.
# Right: the result is fetched and confirmed at the new port. Without room for the copy of ccm, a trial is refused.
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip
need systemctl nft
target gate 2201 'ListenAddress 127.0.0.1:2202'
printf 'Host moved\n  HostName 127.0.0.1\n  Port 2202\n  HostKeyAlias target\n' >>~/.ssh/config
manifest <<'END'
- exec:
    - close: {command: "/usr/sbin/nft 'table ip gate { chain in { type filter hook input priority 0; tcp dport 2201 drop; }; }'", undo: /usr/sbin/nft delete table ip gate}
    - look: {command: /usr/bin/test -x /var/lib/ccm/ccm-for-boot, undo: /bin/true}
END
applies --host gate --confirm-within 10m --confirm-at moved m.yaml
says 'exec#look changed'; says 'Run 1 is kept.'
on gate test ! -e /var/lib/ccm/ccm-for-boot || fail "the copy stays"

# Nothing answers at the new address: the undo is learned at the old one.
nft delete table ip gate
refuses 4 "run 2 was undone: it was not confirmed within $SHORT_TRIAL" --host gate --confirm-within $SHORT_TRIAL --confirm-at ssh://127.0.0.1:2209 m.yaml
within 5 on gate test ! -e /var/lib/ccm/ccm-for-boot || fail "the copy stays after the undo"
