# An image builder applies examples/roles in a chroot, with --not-booted.
# Right: the image has the settings, and no daemon listens on the build machine.
# Tier: system
need sshd ssh-keygen chronyd postfix unattended-upgrade setpriv ss
hostname web; printf '127.0.0.1 localhost\n127.0.1.1 web.example.org web\n' >/etc/hosts
quietly ssh-keygen -A; cp -r /checkout/examples/roles /srv
. "$LIB/debian-card.sh"
ccm() { enter setpriv --bounding-set -sys_time ccm "$@"; }
applies --not-booted /srv/roles; stable --not-booted /srv/roles
has_text <(enter postconf -h relayhost) '[smtp.example.org]:587'
has_text <(ss -Hltun) ''
