# A trial refreshes a unit that only sets things up, one that another unit requires, and a daemon that needs an address.
# Right: only the first is stopped while the new file is there. The daemon starts when the address is back.
# Tier: slow
. "$LIB/trial.sh"
. "$LIB/systemd.sh"
operator && address
mkdir units && echo old >/srv/conf
# unit NAME LINE...
unit() { printf '%s\n' '[Service]' "ExecStopPost=/bin/sh -c 'echo $1 \$(cat /srv/conf) >>/srv/stops'" "${@:2}" >"units/$1.service"; }
unit setup Type=oneshot RemainAfterExit=yes ExecStart=/bin/true
unit base Type=oneshot RemainAfterExit=yes ExecStart=/bin/true
unit above 'ExecStart=/bin/sleep 600' '[Unit]' Requires=base.service After=base.service
unit daemon "ExecStart=$(command -v busybox) httpd -f -p 192.0.2.2:80"
systemd_with && power_on && systemctl start setup above daemon
manifest <<'EOF'
- file: [/srv/conf: {ensure: present, content: "new\n"}]
- service:
    - setup: {subscribe: ["file#/srv/conf"]}
    - base: {subscribe: ["file#/srv/conf"]}
    - daemon: {subscribe: ["file#/srv/conf"]}
- exec: [ip -4 address flush dev lan: {undo: "true"}]
EOF
applies --confirm-within 5m m.yaml
rm /srv/stops
ends 0 ccm undo
[ "$(sort -u /srv/stops | xargs)" = "above old base old daemon old setup new" ] || fail "stops: $(xargs </srv/stops)"
[ "$(systemctl is-active setup base above daemon | sort -u)" = active ] && reachable || fail "not all units run"
