# The first login after a reboot hangs, as it may while a board starts.
# Right: ccm gives that login up, and applies the rest over another one.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/boots.sh"
BANNER='! rm /run/booted 2>/dev/null || sleep 9999; ' target pi 2201
# The boot also removes the copy of ccm, which is in RAM.
program reboot "$NEW_BOOT; rm -rf /tmp/ccm-0 /run/ccm*; touch /run/booted"; board one | manifest
applies --host pi m.yaml; calls reboot 1
on pi test ! -e /run/booted || fail "setup: no login has hung"
on pi test -e /srv/later || fail "the rest was not applied"
