# A board reboots for file#/boot/firmware/*. A line notes the time of each run on that partition, which any laptop can read.
# Right: that line causes no reboot.
. "$LIB/counted.sh"
mkdir -p /boot/firmware; echo quiet >/boot/firmware/cmdline.txt; touch /boot/firmware/issue.txt
strict <<'END'
- file: [/boot/firmware/cmdline.txt: {into: words, values: {quiet: {}}}]
- line: [/boot/firmware/issue.txt: {pattern: ^applied, line: "applied {{ now() }}"}]
- exec: [touch /srv/rebooted: {reboots: true, refreshonly: true, subscribe: ["file#/boot/firmware/*"]}]
END
applies
grep -q ^applied /boot/firmware/issue.txt && [ ! -e /srv/rebooted ] || fail "no line, or a reboot"
