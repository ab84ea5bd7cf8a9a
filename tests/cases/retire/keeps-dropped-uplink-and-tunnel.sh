# A device is reached over Wi-Fi and a tunnel. A revision drops the role of the Wi-Fi, and renames the tunnel, whose new instance fails.
# Right: the Wi-Fi's daemon and the old tunnel run on untouched, so the operator can still send a correction.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
boot_with_journal; mkdir /srv/net
daemon() { printf '%s\n' '[Service]' "ExecStartPre=/bin/grep -q good /srv/net/$2" 'ExecStart=/bin/sleep 9999' 'ExecReload=/bin/touch /srv/reloaded' >"/lib/systemd/system/$1.service"; }
daemon wpa_supplicant wifi; daemon wg-quick@ %i
revision <<'END'; applies
- file: [/srv/net/wifi: {content: good}, /srv/net/old: {content: good}]
- service:
    - wpa_supplicant: {subscribe: ["file#/srv/net/wifi"]}
    - wg-quick@old: {on_change: reload, subscribe: ["file#/srv/net/old"]}
END
revision <<'END'; ends 4 ccm apply m.yaml
- file: [/srv/net/new: {content: typo}]
- service: [wg-quick@new: {on_change: reload, subscribe: ["file#/srv/net/new"]}]
END
for name in wpa_supplicant wg-quick@old; do systemctl -q is-active $name || fail "$name is down"; done
gone /srv/reloaded
