# An image builder runs examples/roles/ssh in a chroot whose /run is empty, with --not-booted.
# Right: the image's sshd has the settings, and a run with --root has nothing to add.
# Tier: slow
need sshd ssh-keygen
. "$LIB/role-calls.sh"
quietly ssh-keygen -A; calls ssh ''
. "$LIB/debian-card.sh"
rm -rf card/run/sshd
ends 0 enter ccm apply --not-booted /case/m.yaml
enter sh -c 'mkdir -p /run/sshd; sshd -T' | grep -qix 'x11forwarding no' || fail "sshd lacks the settings"
rmdir card/run/sshd; stable --root card m.yaml; ends 0 ccm apply --noop --detailed-exitcodes --root card m.yaml
