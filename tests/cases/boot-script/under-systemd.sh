# A trial over ssh under systemd and SELinux, with the GNU tools, and the state on a small disk of its own.
# Right: a shell starts the script, which restores the file. Later boots do not use the old fstab.
# Tier: slow
. "$LIB/ssh.sh"
need systemctl pgrep
mkdir -p /opt/{empty,disk} /var/lib/ccm; mount -t tmpfs -o size=1m none /opt/disk; mkdir -m 700 /opt/disk/{upper,work}
quietly mount -t overlay -o lowerdir=/opt/empty,upperdir=/opt/disk/upper,workdir=/opt/disk/work none /var/lib/ccm
umount /opt/disk   # so that ccm cannot tell that it is RAM
mount -t tmpfs none /sys/fs; mkdir /sys/fs/selinux; printf 1 >/sys/fs/selinux/enforce
target gate 2201
echo old >/etc/gate.conf; mkdir -m 755 /etc/gate.d; touch /etc/fstab
manifest <<<'- file: [/etc/gate.conf: {ensure: present, content: new}, /etc/gate.d: {ensure: directory, mode: "2770"}]'
printf '#!/bin/sh\ncase "$*" in *"-S none"*) : >open; until [ -e go ]; do sleep 0.1; done; esac\nexec ssh "$@"\n' >via; chmod +x via
ccm apply --host gate --ssh ./via --confirm-within 10m m.yaml >out.txt 2>&1 &
within 60 test -e open || fail "no trial: $(tail -3 out.txt)"
kill -KILL "$(pgrep -f 'undo --watch')"; on gate rm /run/ccm-trial
hook=$(sed -n 's/^ExecStart=//p' /etc/systemd/system/ccm-undo.service)
[ "$hook" = "/bin/sh -c 'exec /var/lib/ccm/ccm-for-boot undo --boot'" ] || fail "the hook runs: $hook"
quietly on gate sh -c "$hook"
has_text /etc/gate.conf old; has_modes 755 /etc/gate.d
[ ! -e /etc/ccm-undo/fstab ] || fail "the old fstab stays"
touch go; exits 4 wait $! || fail "$(tail -1 out.txt)"
says 'run 1 was undone: it was not confirmed before a reboot'
