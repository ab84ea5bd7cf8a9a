# A board behind 64 kbit/s has no ccm, and reboots in the middle of `apply --host`.
# Right: ccm is uploaded once before the boot and once after it, and the rest is applied.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/boots.sh"
. "$LIB/slow-line.sh"
target pi 2201
# The boot also removes the copy of ccm, which is in RAM.
program reboot "$NEW_BOOT; rm -rf /tmp/ccm-0 /run/ccm*"; board one | manifest
size=$(gzip <"$build" | wc -c)
# A debug build is too large for the time limit of a case, so its line is faster in proportion.
slow $((size > 3500000 ? 64 * size / 3500000 : 64))
carries $((2 * size)) applies --host pi m.yaml; calls reboot 1
on pi test -e /srv/later || fail "the rest was not applied"
