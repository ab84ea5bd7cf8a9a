# Trials load a profile and put it to use: in one command, in two, and through `nmcli connection modify`.
# Another changes NetworkManager.conf and reloads the service.
# Right: ccm warns of none, and an undo brings the old key back into use.
. "$LIB/network-manager.sh"
board
quiet() { ! warns || fail "warns of $1"; ccm undo >/dev/null 2>&1 || fail "the undo of $1 fails"; }
for load in reload "load $PROFILE"; do
    new_key "nmcli connection $load && nmcli connection up home"; in_use psk=other-key || fail "the new key is not in use"
    quiet "$load"; in_use psk=right-key || fail "the old key is not in use"
done
manifest <<END
- file: [$PROFILE: {into: ini, mode: "0600", values: {wifi-security: {psk: other-key}}}]
- exec:
    - nmcli connection reload: {refreshonly: true, subscribe: ["file#$PROFILE"]}
    - nmcli connection up home: {refreshonly: true, subscribe: ["file#$PROFILE"]}
END
applies m.yaml --confirm-within 10m; quiet "two commands"
manifest <<<'- exec: [nmcli connection modify home wifi-sec.psk other-key: {undo: "true"}, nmcli connection up home: {undo: "true"}]'
applies m.yaml --confirm-within 10m; quiet modify
manifest <<'END'
- file: [/etc/NetworkManager/NetworkManager.conf: {content: "[main]\ndns=none\n"}]
- exec: [service NetworkManager reload: {refreshonly: true, subscribe: ["file#/etc/NetworkManager/NetworkManager.conf"]}]
END
applies m.yaml --confirm-within 10m; quiet NetworkManager.conf
