# The user applies examples/roles to a Debian with the real daemons.
# Right: the second run changes nothing.
# Tier: system
need sshd ssh-keygen chronyd postfix unattended-upgrade setpriv
. "$LIB/example-roles.sh"
hostname web; printf '127.0.0.1 localhost\n127.0.1.1 web.example.org web\n' >/etc/hosts
ssh-keygen -A >/dev/null; ssh-keygen -q -t ed25519 -N '' -f key; install -D -m 600 key.pub ~/.ssh/authorized_keys
# The copy shares its clock with this machine.
echo 'DAEMON_OPTS="-x"' >/etc/default/chrony
ccm() { setpriv --bounding-set -sys_time ccm "$@"; }
applies roles; listens 22; listens 25
stable roles
