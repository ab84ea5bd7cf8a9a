# A template needs a token. Its `unless` asks for a file that an earlier resource of the same run writes.
# Right: the resource is skipped at its turn, as in the specification, and the run succeeds.
. "$LIB/first-change.sh"
site 'data: {peers: [a, b]}' <<'END'
- file: [/srv/join: {content: "{{ Data.token }} for {{ Data.peers }}", control: {unless: "fileExists('/srv/first')"}}]
END
applies; has_text /srv/first x; [ ! -e /srv/join ] || fail "a skipped resource has run"
