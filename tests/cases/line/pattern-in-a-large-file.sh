# A hosts file has 15,000 lines. One `line` finds its entry by the name at the end.
# Right: a converged run takes at most three times the instructions of the same `line` without a pattern.
# Tier: system
. "$LIB/load.sh"
{ blocked 15000; echo '10.0.0.9 nas'; } >/srv/hosts
echo "- line: [/srv/hosts: {line: 10.0.0.2 nas, pattern: '\snas\$'}]" | manifest
echo "- line: [/srv/hosts: {line: 10.0.0.2 nas}]" | manifest plain.yaml
applies; [ "$(grep nas /srv/hosts)" = '10.0.0.2 nas' ] || fail "the line is not replaced"
counted ccm apply plain.yaml; plain=$count
counted ccm apply m.yaml
[ "$count" -le $((plain * 3)) ] || fail "the pattern takes $((count / plain)) times the instructions"
