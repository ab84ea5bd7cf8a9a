# A script calls `ccm ensure` 300 times in one session. No call has --require or --subscribe.
# Right: the last call makes at most twice the system calls of the first, and the report counts all calls.
# Tier: system
. "$LIB/load.sh"
ccm session new --directory /srv/session >/dev/null; export CCM_SESSION_STORE=/srv/session
traced ccm ensure file /srv/f1 --content a; first=$calls
for i in $(seq 2 299); do ccm ensure file /srv/f$i --content a >/dev/null 2>&1; done
traced ccm ensure file /srv/f300 --content a
ccm session report | grep -qE 'Total Resources: *300$' || fail "the report lacks some calls"
[ "$calls" -le $((first * 2)) ] || fail "call 300 makes $calls system calls, and call 1 makes $first"
