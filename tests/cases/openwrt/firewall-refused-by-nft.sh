# A file in /etc/nftables.d has a typing mistake, and the firewall is reloaded, as in examples/guest-network.
# Right: the run fails, so that --undo-on-failure takes the file back. Otherwise the next boot loads no rule at all.
# Evidence: OpenWrt 22.03.4: `/etc/init.d/firewall reload` prints nft's error and exits 0; `fw4 check` exits 1.
. "$LIB/openwrt.sh"
router; firewall
block() {
    manifest <<END
- file:
    - /etc/nftables.d/20-block.nft:
        ensure: present
        content: |
          chain block { type filter hook forward priority -1; ip saddr 192.168.1.50 $1; }
- service:
    - firewall: {on_change: reload, subscribe: ["file#/etc/nftables.d/*"]}
END
}
block dorp
refuses 4 'fw4 check exited 1' --undo-on-failure m.yaml
nft flush ruleset; power_on 2>/dev/null
nft list table inet fw4 >/dev/null 2>&1 || fail "after the next boot the router has no firewall"

# Without an undo, every run fails until the file is repaired, also one without a change.
echo 'echo "[!] Section @rule[9] is disabled, ignoring section"' >/etc/fw4-says
refuses 4 'stderr: In file included'
refuses 4 'fw4 check exited 1'
refuses 4 'fw4 check exited 1' --noop m.yaml
echo '- service: [firewall: {}]' | manifest only.yaml
refuses 4 'fw4 check exited 1' only.yaml
block drop
applies --noop m.yaml
applies --confirm-within 10m m.yaml
ends 0 ccm confirm
nft list table inet fw4 | grep -q '192.168.1.50 drop' || fail "the repaired rule is not loaded"
stable

# A broken firewall can be stopped.
echo nonsense >/etc/nftables.d/20-block.nft
ends 0 ccm ensure service firewall stopped
