# The user relies on needrestart to restart daemons after an upgrade.
# Right: ccm does not switch it off.
# Tier: slow
. "$LIB/dated-sources.sh"
sources main; release main 2 '-1 hour'; old_lists
echo 'DPkg::Post-Invoke {"env | grep -q ^NEEDRESTART_ || touch /run/restarted";};' >/etc/apt/apt.conf.d/99needrestart
manifest <<<'- package: ["*": {ensure: latest}]'; applies
[ -e /run/restarted ] || fail "needrestart has not run"
