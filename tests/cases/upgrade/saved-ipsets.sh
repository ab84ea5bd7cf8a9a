# ccm is upgraded while a trial of the released one is open, which has changed, destroyed and created sets.
# Right: this ccm brings the saved sets back.
# Tier: system
released=${released:-ccm-released}
need $released ipset iptables systemctl
install "$(command -v $released)" /usr/local/bin/
printf '%s\n' 'create blocked hash:net' 'add blocked 198.51.100.0/24' 'create gone hash:ip' 'add gone 192.0.2.7' | ipset restore &&
    iptables -I INPUT -m set --match-set blocked src -j DROP || { echo "needs sets in the kernel"; exit 77; }
sets() { ipset save | cut -d ' ' -f 1-3 | sort; }
sets >before
manifest <<<'- exec: {name: "ipset {{ Item }}", each: [add blocked 203.0.113.0/24, destroy gone, "create new hash:ip"], undo: "true"}'
ends 0 $released apply --confirm-within 10m m.yaml
quietly ipset test blocked 203.0.113.5
ends 0 ccm undo
has_text before "$(sets)"
