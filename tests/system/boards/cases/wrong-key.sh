# Trials with --host give NetworkManager a wrong key for the board's only network, in each of the usual ways.
# Right: a trial that connects is undone, and the board is back with its old key. A trial that would not connect is refused.
# Systems: wifi
setpriv --pdeathsig KILL dnsmasq --no-daemon --conf-file=/dev/null --port=0 --no-ping --leasefile-ro --interface=tap0 \
    --dhcp-authoritative --dhcp-range=192.168.1.0,static --dhcp-host='02:00:00:00:00:00,id:*,192.168.1.1' 2>dnsmasq.log &
. "$CHECKOUT/tests/system/boards/lib.sh"
PROFILE=/etc/NetworkManager/system-connections/preconfigured.nmconnection
NEW_FILE="- file: [$PROFILE: {into: ini, mode: '0600', values: {wifi-security: {psk: a-wrong-key}}}]"
MODIFY='- exec: [modify: {command: nmcli connection modify preconfigured wifi-sec.psk a-wrong-key, undo: "true"}]'
CONNECT='nmcli connection reload && nmcli connection up preconfigured'
holds "cp -p $PROFILE /run/profile"

by_cable() { CCM_SSH="$CCM_SSH -o HostName=192.0.2.2" "$@"; }
# refresh COMMAND RESOURCE: prints an exec that subscribes to the resource.
refresh() { echo "- exec: [connect: {provider: shell, command: '$1', refreshonly: true, subscribe: ['$2']}]"; }
# begin RESOURCE...: writes the manifest. If an earlier part has failed, it also repairs the board.
begin() {
    printf '%s\n' "$@" | manifest
    by_cable holds ": >/run/hostapd.log; cmp /run/profile $PROFILE && ip address show wlan0 | grep 192.168.1.1/ || { cp /run/profile $PROFILE && $CONNECT; }"
}
# The file decides about the next boot, and the copy in NetworkManager about the next connection.
has_old_key() {
    within 60 on true 2>/dev/null || fail "the board is not reachable"
    holds "cmp /run/profile $PROFILE"
    within 30 shows_key || fail "nmcli shows no key"
    has_text board.txt the-right-key
}
# nmcli prints an empty line if it cannot get the secret.
shows_key() { holds 'nmcli --show-secrets -g 802-11-wireless-security.psk connection show preconfigured'; grep -q . board.txt; }
# is_undone TIME: the access point sees the wrong key, and the trial is wholly undone.
is_undone() {
    refuses 4 ' undone' --host board --confirm-within "$1" m.yaml
    has_old_key
    holds 'ccm history $(ccm history | grep -c "^[0-9]")'
    grep -q 'Z  undone ' board.txt && grep -q ' undone: ' board.txt || fail "not wholly undone: $(cat board.txt)"
    holds 'grep -a PSK-MISMATCH /run/hostapd.log'
}
is_refused() { refuses 1 'nothing reloads' --host board --confirm-within 2m m.yaml; has_old_key; }

file_and_up() { begin "$NEW_FILE" "$(refresh 'nmcli connection up preconfigured' "file#$PROFILE")"; is_undone 2m; }
recipe() { begin "$NEW_FILE" "$(refresh "$CONNECT" "file#$PROFILE")"; is_undone 2m; }
modify_and_up() { begin "$MODIFY" '- exec: [nmcli connection up preconfigured: {undo: "true"}]'; is_undone 2m; }
modify_and_refresh() { begin "$MODIFY" "$(refresh "$CONNECT" exec#modify)"; is_undone 2m; }
# The restart succeeds, so only the countdown ends this trial.
restart() { begin "$NEW_FILE" "- service: [NetworkManager: {subscribe: ['file#$PROFILE']}]"; is_undone 1m; }
reload() { begin "$NEW_FILE" "- service: [NetworkManager: {on_change: reload, subscribe: ['file#$PROFILE']}]"; is_refused; }
general_reload() { begin "$NEW_FILE" "$(refresh 'nmcli general reload' "file#$PROFILE")"; is_refused; }

parts file_and_up recipe modify_and_up modify_and_refresh restart reload general_reload
