# A block list of dnsmasq ends with a page of errors, and has no `validate`. dnsmasq would die when it reaches that line.
# Right: the resource fails, and the old list stays.
need dnsmasq; mkdir -p /etc/dnsmasq.d; echo address=/old.example/ >/etc/dnsmasq.d/block.conf
printf '%s\n' address=/ads.example/ '<html>' >list
manifest <<<'- file: [/etc/dnsmasq.d/block.conf: {source: list}]'
ends 4 ccm apply m.yaml; grep -qx address=/old.example/ /etc/dnsmasq.d/block.conf || fail "the old list is gone"
