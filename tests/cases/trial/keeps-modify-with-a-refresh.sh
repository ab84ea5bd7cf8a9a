# A trial runs `nmcli connection modify`. A refresh loads the profile and connects.
# Right: no warning, and the undo repeats the refresh, so that the old profile is in use.
. "$LIB/network-manager.sh"
board
manifest <<'END'
- exec:
    - set: {command: nmcli connection modify home ipv4.method manual, undo: "true"}
    - use: {provider: shell, command: nmcli connection reload && nmcli connection up home, refreshonly: true, subscribe: ["exec#set"]}
END
applies m.yaml --confirm-within 10m; ! warns && in_use method=manual || fail "the new profile is not tried"
ccm undo >/dev/null 2>&1 || fail "the undo fails"
in_use method=auto || fail "the old profile is not in use"
