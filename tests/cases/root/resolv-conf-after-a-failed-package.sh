# With --root, the script of a package needs name servers, and then fails.
# Right: it had those of the laptop, and the card keeps its own file and no copy.
# Tier: slow
. "$LIB/debian-card.sh"
offer pump <<<'cat /etc/resolv.conf >/seen; exit 1'
manifest <<<'- package: [{pump: {ensure: present}}]'
ends 4 ccm apply --root card m.yaml
grep -q 127.0.0.2 card/seen || fail "the script had no name servers"
grep -q 127.0.0.3 card/etc/resolv.conf && ! grep -rqs 127.0.0.2 /run/upper/etc || fail "the laptop's file is on the card"
