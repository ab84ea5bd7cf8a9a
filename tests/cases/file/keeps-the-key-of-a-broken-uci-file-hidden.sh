# A run copies a `wireless` in which an apostrophe leaves a quote open. The user looks at the undo.
# Right: the Wi-Fi key is hidden, although the file cannot be parsed.
printf '%s\n' "config wifi-iface 'home'" "	option key 'hush-hush'" "	option ssid 'Shed'" | install -D -m 644 /dev/stdin /etc/config/wireless
sed "s/Shed/Ann's/" /etc/config/wireless >wireless
manifest <<<'- file: [/etc/config/wireless: {ensure: present, source: wireless}]'
applies --undoable m.yaml; ends 0 ccm undo --noop --diff
grep -q /etc/config/wireless out.txt || fail "the file is not named"
! grep -q hush-hush out.txt || fail "the diff shows the Wi-Fi key"
