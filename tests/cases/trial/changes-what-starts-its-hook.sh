# A trial changes a file without which a boot never reaches the service that undoes the trial.
# Right: a warning names the file, also for a change of mode or by a command. Other files get no such warning.
need systemctl
touch /lib/functions.sh
warned() {
    manifest <<<"$2"
    applies --confirm-within 10m m.yaml
    [ "$(grep -c 'a boot needs it before ccm can run' out.txt)" = "$1" ] || fail "not $1 warnings for $2"
    ends 0 ccm undo
}
warned 1 '- file: [/etc/inittab: {ensure: present, content: ""}]'
warned 1 '- file: [/lib/functions.sh: {ensure: present, mode: "0600"}]'
warned 1 '- exec: [touch /etc/rc.common: {undo: "true"}]'
warned 0 '- file: [/etc/inittab.example: {ensure: present, content: ""}]'
