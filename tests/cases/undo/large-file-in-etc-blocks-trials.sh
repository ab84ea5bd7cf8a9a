# A small board has 20 MB in /run, and a file of 11 MB below /etc. A trial changes another file, and reloads it with a command.
# Right: the trial runs and can be undone.
need systemctl
mount -o remount,size=20M /run
head -c 11M /dev/zero >/etc/hardware.bin
mkdir -p /etc/choria/ccm && echo 'max_size: 1G' >/etc/choria/ccm/undo.yaml
echo old >/srv/rules
manifest <<'END'
- file: [/srv/rules: {ensure: present, content: new}]
- exec: [cp /srv/rules /srv/loaded: {refreshonly: true, subscribe: ["file#/srv/rules"]}]
END
applies --confirm-within 10m --allow-irreversible m.yaml
ends 0 ccm undo
grep -qx old /srv/loaded || fail "the old rules were not loaded"
