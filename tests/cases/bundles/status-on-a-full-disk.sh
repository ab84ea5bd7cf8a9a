# The disk of the state has filled after a bundle's run. The user undoes that run, or forces a newer bundle.
# Right: `ccm bundle status` no longer says `applied`.
. "$LIB/full-state.sh"
. "$LIB/marked-site.sh"
is() { ends 0 ccm bundle status; grep -qE "^site version [0-9]+: $1" out.txt || fail "the status is not $1: $(cat out.txt)"; }
trust_key; site one; sign site.ccm --counter 1; echo old >/etc/mark
applies --undo-on-failure site.ccm; is applied
fill_state; ends 0 ccm undo; has_text /etc/mark old; free_state; is unknown
applies site.ccm; is applied
site two; sign site.ccm --counter 2
fill_state; applies --allow-rollback site.ccm; has_text /etc/mark two; free_state; is unknown
