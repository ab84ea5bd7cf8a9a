# The `nats` command for a cluster. A request can get lost there, and is better repeated than waited for.
NATS_TIMEOUT=5s

# admin ARGUMENT...: the nats command with the context $CONTEXT or CCM, until it succeeds. Its output is in answer.txt.
# A request whose answer was lost is carried out twice.
admin() { within 60 is_answered "$@" || fail "setup: nats $*: $(tail -1 admin.txt)"; }
is_answered() { command nats --context "${CONTEXT:-CCM}" "$@" >answer.txt 2>admin.txt; }
