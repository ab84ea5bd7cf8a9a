# ccm is upgraded while a trial of the released one is open, which has changed the firewall.
# Right: this ccm brings the saved rules back.
# Tier: system
released=${released:-ccm-released}
need $released nft systemctl
install "$(command -v $released)" /usr/local/bin/
nft 'add table inet old; add chain inet old input; add rule inet old input tcp dport 22 accept' || fail "set-up"
nft list ruleset >before
manifest <<<"- exec: {name: nft 'flush ruleset; add table inet new', undo: 'true'}"
ends 0 $released apply --confirm-within 10m m.yaml
ends 0 ccm undo
nft list ruleset | cmp -s before - || fail "the rules are: $(nft list ruleset)"
