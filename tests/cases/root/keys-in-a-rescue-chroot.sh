# The user repairs a disk in a chroot, with SYSTEMD_OFFLINE=1 for systemctl. The manifest removes host keys from images only.
# Right: the disk is repaired, also with `strict`, and keeps its key.
. "$LIB/debian-card.sh"
touch card/srv/host_key
manifest card/m.yaml <<'END'
- file:
    - /srv/host_key: {ensure: absent, control: {if: "lookup('facts.offline', false)"}}
    - /srv/repaired: {ensure: present}
END
echo '  strict: true' >>card/m.yaml
ends 0 enter env SYSTEMD_OFFLINE=1 ccm apply /m.yaml
[ -e card/srv/repaired ] && [ -e card/srv/host_key ] || fail "the disk has: $(ls card/srv)"
