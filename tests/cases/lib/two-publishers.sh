# A roll-out that waits for its first machine, a, while somebody else publishes from a clone. No agent runs.
. "$LIB/signed-fleet.sh"
# The flags that sign; empty for an unsigned fleet.
KEY=(--key /case/fleet.key)
stores() { ends 0 ccm mesh publish FLEET "${KEY[@]}" "$@"; }
# starts_with NAME...: these machines have the revision `one`.
starts_with() { record "$@"; offer one; stores; }
# rolls_out [FLAG...]: starts a roll-out of the revision `two`, and waits until a has it in the bucket.
rolls_out() {
    offer two; : >roll-out.txt
    ccm mesh publish FLEET "${KEY[@]}" --batch 1 --wait 1h "$@" >roll-out.txt 2>&1 & roll_out=$!
    within 30 grep -qE '/a\.(ccm|yaml) published' roll-out.txt || fail "no first batch: $(tail -1 roll-out.txt)"
}
# meanwhile 'NAME...' TEXT [FLAG...]: a clone with these machines publishes that revision.
meanwhile() {
    mkdir -p clone/modules/m
    (cd clone && record $1 && offer "$2" && stores "${@:3}") || exit 1
}
is_over() { ! kill -0 "$roll_out" 2>/dev/null; }
# finishes CODE TEXT: the roll-out must end with this code, and say that text.
finishes() {
    within 30 is_over || fail "the roll-out goes on: $(tail -1 roll-out.txt)"
    exits "$1" wait "$roll_out" && grep -qE "$2" roll-out.txt || fail "the roll-out ends with: $(tail -1 roll-out.txt)"
}
# gets NAME TEXT: both objects of the machine have that revision.
gets() {
    local ending=${KEY:+.ccm}
    [ "$(revision "$1${ending:-.yaml}")" = "$(revision "$1")" ] || fail "the objects of $1 differ"
    rm -f /srv/revision; applies "obj://FLEET/$1" --node "$1"; has_text /srv/revision "$2"
}
# has_no_unused_chunks: each small object has one subject for its description, and one for its chunks.
has_no_unused_chunks() {
    ends 0 nats stream subjects OBJ_FLEET --names
    [ "$(grep -c '\.C\.' out.txt)" = "$(grep -c '\.M\.' out.txt)" ] || fail "chunks are left: $(cat out.txt)"
}
