# A private file reads a key that its bucket lacks.
# Right: the error names the bucket and the key, but not the text around the expression.
. "$LIB/mesh.sh"
server; quietly nats kv add CONFIG
manifest <<'END'
- file: [/srv/key: {mode: "0600", content: "hunter2 {{ kvGet('CONFIG', 'nope') }}"}]
END
refuses 4 kv://CONFIG/nope
exits 1 grep hunter out.txt || fail "the error shows private content"
