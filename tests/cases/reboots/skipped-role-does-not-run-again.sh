# A role runs once, and ends with its reboot. Another role is switched off in the data after its reboot.
# Right: neither runs again after the boot.
. "$LIB/slips.sh"
. "$LIB/boots.sh"
program reboot "$NEW_BOOT"; mkdir grow camera
manifest grow/manifest.yaml <<'END'
- exec:
    - grow: {command: "echo x >>/srv/grown", provider: shell}
    - /opt/reboot: {reboots: true, refreshonly: true, subscribe: ["exec#grow"]}
END
manifest camera/manifest.yaml <<'END'
- file: [/srv/camera: {content: x}]
- exec: [/opt/reboot: {reboots: true, refreshonly: true, subscribe: ["file#/srv/camera"]}]
- file: [/srv/stream: {content: x}]
END
strict <<'END'
- apply:
    - grow: {control: {unless: "fileExists('/srv/grown')"}}
    - camera: {control: {if: Data.camera}}
END
echo 'data: {camera: true}' >>m.yaml
ends 8 ccm apply m.yaml; ends 8 ccm apply m.yaml; allows '[skipped-role]'
sed -i 's/camera: true/camera: false/' m.yaml; stable; lacks 'stopped for a reboot'; calls reboot 2; has_text /srv/grown x
[ ! -e /srv/stream ] || fail "a role ran that is switched off"
