# As the cookbook says, the user copies a router's file, names it as a `source`, and reads `--noop --diff`.
# Right: the Wi-Fi key is hidden, as in the diffs of `uci` and of `ccm undo` for the same file.
printf '%s\n' "config wifi-iface 'home'" "	option ssid 'Shed'" "	option key 'hush-hush'" | install -D -m 644 /dev/stdin /etc/config/wireless
sed s/Shed/Barn/ /etc/config/wireless >wireless
manifest <<'END'
- file:
    - /etc/config/wireless: {ensure: present, source: wireless}
END
applies --noop --diff m.yaml
grep -q "^+.*ssid 'Barn'" out.txt || fail "the change is not shown"
! grep -q hush-hush out.txt || fail "the diff shows the Wi-Fi key"
