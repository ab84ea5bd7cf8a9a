# The unit of examples/first-boot upgrades a library. Ubuntu's needrestart then restarts each unit that uses it; a hook stands in for that.
# Right: the restart is refused. The unit finishes, and marks the machine as done.
# Tier: slow
. "$LIB/first-boot.sh"
. "$LIB/systemd.sh"
sources main; release main 2 '-1 hour'; old_lists
echo 'DPkg::Post-Invoke {"systemctl restart ccm-first-boot 2>/srv/restart.txt || true";};' >/etc/apt/apt.conf.d/99needrestart
boot_systemd; cp /checkout/examples/first-boot/ccm-first-boot.service /etc/systemd/system/; systemctl daemon-reload
ends 0 systemctl start ccm-first-boot
grep -q refuse /srv/restart.txt || fail "the restart said: $(cat /srv/restart.txt)"
[ -e /var/lib/ccm-first-boot.done ] || fail "not done"
has_version 2
