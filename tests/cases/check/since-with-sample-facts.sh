# An account of one machine is deleted from the manifest, and the revisions are compared on another machine.
# Right: without `--facts`, ccm says that it has not compared the account. A `control` that reads no fact gives no such note.
. "$LIB/since.sh"
has_notes() { [ "$(jq '[.not_checked[] | select(.message | contains("--facts"))] | length' out.json)" = "$1" ] || fail "not $1 notes: $(jq -c .not_checked out.json)"; }
drops 'user: {name: ann, control: {if: "false"}}' ''; has_notes 0
drops "user: {name: '{{ Item }}', each: [ann, bob], control: {if: Facts.host.info.hostname == 'gate'}}" ''; has_notes 1
compares --facts <(echo 'host: {info: {hostname: gate}}'); has_dropped user#ann user#bob; has_notes 0
compares --facts <(echo 'host: {info: {hostname: nas}}'); has_dropped; has_notes 0
