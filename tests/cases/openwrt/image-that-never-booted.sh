# An unpacked OpenWrt image gets its settings with --root. It has no /etc/config/system yet: the first boot generates that file, if it is missing or empty.
# Right: a script in /etc/uci-defaults sets name and time zone, and `uci` explains the first boot. Creating the file would cost the router its NTP and LED settings.
# Evidence: /bin/config_generate of OpenWrt 22.03.4.
mkdir -p image/{bin,sbin,tmp,etc/{config,uci-defaults}}; ln -s tmp image/var
printf 'NAME="OpenWrt"\nID="openwrt"\n' >image/etc/os-release
echo 'root:x:0:0::/root:/bin/ash' >image/etc/passwd; echo 'root:x:0:' >image/etc/group
install /dev/null image/bin/config_generate
for name in gate6 gate7; do
    printf '%s\n' "- hostname: [$name: {}]" '- timezone: [UTC: {}]' | manifest
    applies --root image m.yaml
    stable --root image m.yaml
    [ ! -s image/etc/config/system ] || fail "the first boot will not generate /etc/config/system"
    touch image/etc/config/system
done
# The boot sources the script.
calls=$(uci() { echo "$*"; }; . image/etc/uci-defaults/98-ccm-system)
[ "$(grep -v commit <<<"$calls" | xargs)" = 'set system.@system[0].hostname=gate7 set system.@system[0].zonename=UTC set system.@system[0].timezone=UTC0' ] || fail "$calls"
[ "${calls##*$'\n'}" = 'commit system' ] || fail "the script does not commit"
[ "$(ccm facts --root image host.info.hostname)" = '"gate7"' ] || fail "the fact has another name"

for name in network.lan.ipaddr 'system.@system[0].log_size'; do
    echo "- uci: [\"$name\": {value: x}]" | manifest
    refuses 4 examples/openwrt --root image m.yaml
done
