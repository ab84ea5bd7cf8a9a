# The user finishes an interrupted upgrade with one command, which may need more than a minute.
# Right: with --root it has only the limit that the user gives. On a running machine it has a minute, and the error names the flag.
. "$LIB/disk.sh"
disk
has_limit() { ends 0 ccm ensure --format json "${@:2}" exec /bin/true; [ "$(jq -r '.properties.timeout // "none"' out.txt)" = "$1" ] || fail "the limit is not $1: $(cat out.txt)"; }
need jq
has_limit none --root disk
has_limit 1m
ends 4 ccm ensure --root disk exec 'sleep 9999' --timeout 1s; has 'timed out'
ends 4 ccm ensure exec 'sleep 9999' --timeout 1s; has '--timeout sets that limit'
