# A trial over ssh on Fedora, whose policy does not let systemd execute the copy of ccm in /var/lib.
# Right: the unit starts a shell, which may run the copy.
# Tier: slow
. "$LIB/ssh.sh"
need systemctl
mount -t tmpfs none /sys/fs; mkdir /sys/fs/selinux; printf 1 >/sys/fs/selinux/enforce
target gate 2201
manifest <<<'- exec: [look: {command: /bin/cp /etc/systemd/system/ccm-undo.service /opt/log/unit, undo: /bin/true}]'
applies --host gate --confirm-within 10m m.yaml
grep -qxF "ExecStart=/bin/sh -c 'exec /var/lib/ccm/ccm-for-boot undo --boot'" /opt/log/unit || fail "$(grep ^ExecStart /opt/log/unit)"
