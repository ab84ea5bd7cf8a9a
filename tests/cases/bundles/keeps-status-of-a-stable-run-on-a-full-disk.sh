# A bundle is applied again on a full disk, and changes nothing.
# Right: `ccm bundle status` still says `applied`.
. "$LIB/full-state.sh"
. "$LIB/marked-site.sh"
trust_key; site new; sign site.ccm
applies site.ccm; fill_state; stable site.ccm
ends 0 ccm bundle status; grep -qE '^site version [0-9]+: applied' out.txt || fail "the status is: $(cat out.txt)"
