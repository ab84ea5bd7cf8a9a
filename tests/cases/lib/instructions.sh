# Counts instructions, which do not depend on the load of the machine.

# counted COMMAND...: the command must succeed. Sets $count to its instructions.
counted() {
    need valgrind
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=/dev/null --log-file=count.%p "$@" >out.txt 2>&1 &
    local job=$!
    wait $job || fail "$* exits $?: $(tail -1 out.txt)"
    count=$(sed -n 's/.*I *refs: *//p' count.$job | tr -d ,)
    [ "${count:-0}" -gt 0 ] || fail "valgrind gives no count"
}
# blob FILE: writes 2 MB of text.
blob() { seq -f 'record %g of a large file' 100000 | head -c 2000000 >"$1"; }
# one_hash: sets $hash to the instructions of a converged run that hashes such a file once.
one_hash() {
    blob /case/hashed; echo "- file: [/case/hashed: {source: /case/unused, checksum: $(sha256sum </case/hashed | head -c 64)}]" | manifest hash.yaml
    cp /case/hashed /case/unused; counted ccm apply hash.yaml; hash=$count
}
# hashes TENTHS WHAT: the latest `counted` may cost so many tenths of `one_hash`.
hashes() { [ $((count * 10)) -le $((hash * $1)) ] || fail "$2 costs $((count * 10 / hash)) tenths of one checksum, not at most $1"; }
