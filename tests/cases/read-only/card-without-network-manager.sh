# The example for a Raspberry Pi makes a card without NetworkManager read-only, with --root.
# Right: its resolv.conf stays.
. "$LIB/debian-card.sh"
read_only_pi
rm -rf card/{etc,usr/sbin}/NetworkManager card/etc/systemd/system/*/NetworkManager.service
applies --root card m.yaml
grep -q ro,noatime card/etc/fstab && grep -q 127.0.0.3 card/etc/resolv.conf || fail "not read-only, or no name servers"
