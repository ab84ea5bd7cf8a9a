# A role runs unless its driver is installed. It installs the driver, reboots, and then configures it.
# Right: after the boot, `control` skips the role, and ccm warns that its part below the reboot was never applied.
. "$LIB/boots.sh"
program reboot "$NEW_BOOT"; mkdir driver
manifest driver/manifest.yaml <<'END'
- file: [/srv/driver: {content: installed}]
- exec: [/opt/reboot: {reboots: true, refreshonly: true, subscribe: ["file#/srv/driver"]}]
- file: [/srv/driver.conf: {content: configured}]
END
strict <<'END'
- apply:
    - driver: {control: {unless: "succeeds('test -e /srv/driver')"}}
END
ends 8 ccm apply m.yaml; applies; calls reboot 1
grep -i warn out.txt | grep -F 'apply#driver' | grep -q reboot || fail "exit 0 without a warning, and /srv has only: $(ls /srv)"
