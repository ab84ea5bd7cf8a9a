# The kernel has a firewall table, and the programs that could save it are missing, or cannot load what they list.
# Right: a trial with a command is refused before its first change. One with only files runs. A first table needs no program to go.
. "$LIB/trial.sh"
need nft
cp "$(command -v nft)" real-nft
rm /usr/sbin/{nft,*tables*}
view() { ./real-nft list ruleset; }
is_taken_back view "$PWD/real-nft add table inet first"

./real-nft add table inet own
manifest <<'EOF'
- file: [/srv/a: {ensure: present, content: a}]
- exec: [load: {command: "true", refreshonly: true, subscribe: ["file#/srv/a"]}]
EOF
refuses 1 'exec#load: the network state cannot be saved: the firewall table inet own: nft is missing' --confirm-within 10m m.yaml
printf '#!/bin/sh\n[ "$1" != --check ] && exec %s/real-nft "$@"; echo syntax error >&2; exit 1\n' "$PWD" >/usr/sbin/nft && chmod +x /usr/sbin/nft
refuses 1 'syntax error' --confirm-within 10m m.yaml
[ ! -e /srv/a ] || fail "something was changed"

printf '#!/bin/sh\ntouch %s/rebooted\n' "$PWD" >/usr/local/sbin/reboot && chmod +x /usr/local/sbin/reboot
applies --confirm-within 10m --allow-irreversible --reboot-if-needed m.yaml
grep -q 'the network state cannot be saved' out.txt || fail "no warning: $(cat out.txt)"
ends 4 ccm undo
./real-nft list table inet own >/dev/null && [ ! -e rebooted ] || fail "the table is gone, or the machine has rebooted"
ends 0 ccm ensure --confirm-within 10m file /srv/b present --content b
ends 0 ccm undo
