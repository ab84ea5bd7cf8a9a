# The machine has a separate /var. A trial breaks its line in /etc/fstab and removes another one. Then the power is cut.
# Right: that boot mounts both as before, and undoes the trial. Before it, the start of a service does not disturb the trial.
# Evidence: systemd.generator(7)
# Tier: slow
. "$LIB/trial.sh"
. "$LIB/systemd.sh"
mkdir -p units/multi-user.target.wants /data /disk/lib
printf '%s\n' '/disk /var none bind 0 0' 'tmpfs /data tmpfs size=1m 0 0' | tee old >/etc/fstab
printf '%s\n' '[Service]' 'ExecStart=/bin/sleep 900' >units/login.service && ln -s ../login.service units/multi-user.target.wants/
printf '%s\n' '[Unit]' DefaultDependencies=no Conflicts=sysinit.target '[Service]' 'ExecStart=/bin/sleep 900' >units/emergency.service
cp /lib/systemd/system-generators/systemd-fstab-generator . || { echo "needs systemd"; exit 77; }
systemd_with {sysinit,basic,multi-user,local-fs,local-fs-pre,emergency}.target
cp systemd-fstab-generator /lib/systemd/system-generators/
power_on && within 20 systemctl -q is-active login || fail "setup: the first boot fails"
manifest <<<'- file: [/etc/fstab: {ensure: present, content: "tmpfs /var tmpfs size=1GB 0 0\n"}]'
applies --confirm-within 10m m.yaml
test -e /disk/lib/ccm/journal/1.trial || fail "setup: the journal is not on the disk of /var"
systemctl daemon-reload && systemctl restart login || fail "no restart during the trial"
grep -q 1GB "/proc/$first/root/run/systemd/generator/var.mount" || fail "the old file is read during the trial"
power_off && power_on
within 50 systemctl -q is-active login || fail "the system is in $(systemctl is-system-running)"
cmp -s old /etc/fstab && inside mountpoint -q /data || fail "the old file does not count"
within 30 is_last undone || fail "the history says: $(ccm history | tail -1)"
within 5 eval '[ -z "$(find /etc -name "*ccm-undo*")" ]' || fail "the hook stays"
