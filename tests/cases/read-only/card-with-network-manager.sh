# The example for a Raspberry Pi makes a card with NetworkManager read-only, with --root.
# Right: resolv.conf leads into /run, where the board can store its name servers. It stays a file while NetworkManager is masked.
. "$LIB/debian-card.sh"
read_only_pi; network_manager
ln -s /dev/null card/etc/systemd/system/NetworkManager.service
applies --root card m.yaml
has_text card/etc/resolv.conf 'nameserver 127.0.0.3'
rm card/etc/systemd/system/NetworkManager.service
applies --root card m.yaml; stable --root card m.yaml
[ "$(readlink card/etc/resolv.conf)" = /run/NetworkManager/resolv.conf ] || fail "resolv.conf is a file on a read-only card"
