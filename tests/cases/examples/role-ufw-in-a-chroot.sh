# An image builder runs examples/roles/ufw in a chroot: a usual one, one without /proc, and one with its own process 1.
# Right: the role fails as with --root, and the firewall of the build machine stays open.
# Tier: slow
. "$LIB/ufw-role.sh"
calls ufw 'ufw_allow: [22/tcp]'
. "$LIB/debian-card.sh"
is_refused() {
    ends 4 "$@" /case/m.yaml
    grep -q 'ufw needs a running system' out.txt || fail "$*: $(cat out.txt)"
    is_off; cmp {card,}/etc/ufw/user.rules || fail "$* has added a rule"
}
is_refused enter ccm apply
is_refused enter ccm apply --not-booted
is_refused chroot card ccm apply

mkdir -p tree/{usr,etc,var,dev,case,proc,run,tmp}; cp -a /bin /sbin /lib* tree
for folder in usr etc var case; do mount --bind card/$folder tree/$folder; done; mount --bind /dev tree/dev
is_refused unshare -mpf sh -c 'mount -t proc proc tree/proc && exec chroot tree "$@"' - ccm apply
