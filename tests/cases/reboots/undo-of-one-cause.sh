# Two runs change a file each, and wait for the same reboot. The first run is undone.
# Right: the wait stays for the second file.
. "$LIB/boots.sh"
program reboot; printf old | tee /srv/a >/srv/b
site() { manifest <<M
- file: [/srv/a: {ensure: present, content: $1}, /srv/b: {ensure: present, content: $2}]
- exec: [/opt/reboot: {reboots: true, refreshonly: true, subscribe: ['file#/srv/*']}]
M
}
site new old; ends 8 ccm apply --undoable m.yaml
site new new; ends 8 ccm apply m.yaml
ends 0 ccm undo; has_text /srv/a old
site old new; ends 8 ccm apply m.yaml
boot; stable; calls reboot 1
