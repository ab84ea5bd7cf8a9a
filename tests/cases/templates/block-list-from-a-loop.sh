# A jet template writes a block list of 4.6 MB from two loops.
# Right: writing the file takes at most 16 MiB.
# Tier: system
. "$LIB/load.sh"
printf '%s\n%s' '[[ range _, a := ints(1000, 1128) ]][[ range _, b := ints(100, 1000) ]]address=/ad[[ a ]]-[[ b ]].example.com/0.0.0.0' '[[ end ]][[ end ]]' >list.jet
echo "- file: [/srv/blocked: {content: \"{{ jet('list.jet') }}\"}]" | manifest
small 'the first run' ccm apply m.yaml
[ "$(wc -c </srv/blocked)" = 4608000 ] && [ "$(tail -1 /srv/blocked)" = address=/ad1127-999.example.com/0.0.0.0 ] || fail "the file is wrong"
small 'a converged run' ccm apply m.yaml
verdict
