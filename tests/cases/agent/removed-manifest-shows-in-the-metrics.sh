# A publish with --prune from an outdated clone removes a board's manifest. Later its agent restarts, and the manifest comes back.
# Right: the metrics show failed fetches for as long as the manifest is missing.
. "$LIB/many-agents.sh"
server; record a b; offer one; publishes; board a 'interval: 1h'; becomes a current
measures a 'fetch_failing.* 0$' && measures a 'interval_seconds.* 3600$' || fail "$(grep _manifest_ metrics.txt)"
is_counted() { measures a 'fetch_error_total.* [1-9]' && measures a 'fetch_failing.* 1$'; }
record b; publishes --prune
within 20 is_counted || fail "the removal is not counted"
stop a; start a
within 20 is_counted || fail "the removal is not counted after a restart"
record a b; publishes
within 20 measures a 'fetch_failing.* 0$' || fail "the fetch still fails"
