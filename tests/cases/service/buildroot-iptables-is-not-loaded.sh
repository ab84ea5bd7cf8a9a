# On Buildroot, the service `iptables` subscribes to its rules. Its script loads them and leaves no process.
# Right: the new rules are loaded, and the run succeeds.
. "$LIB/init-scripts.sh"
scripts_only; loader iptables iptables-restore; changes iptables iptables.conf
applies; grep -qx new /run/loaded || fail "the rules are not loaded"; stable
