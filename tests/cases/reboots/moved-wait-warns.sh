# A failure postpones a reboot. The corrected manifest has another path, or a skipped reboot before the due one.
# Right: each run warns until the boot.
. "$LIB/boots.sh"
program reboot
warns() { applies "$1"; grep -q 'still needs a reboot' out.txt; }
board one | sed '1a- exec: [/bin/false: {}]' | manifest; refuses 4 'not rebooting'
board one | manifest moved.yaml; warns moved.yaml || fail "no warning at another path"
board one | sed '1a- exec: [/bin/true: {reboots: true, control: {if: "false"}}]' | manifest
warns m.yaml || fail "no warning at another position"
boot; exits 1 warns moved.yaml || fail "a warning after the boot"
