# A static ccm gets a manifest that does not fit into its memory. Other builds abort with Rust's message.
# Right: ccm says so, and what becomes of the run. With enough memory, the next run does the work.
{ printf 'data:\n  list:\n'; seq -f '  - ads%g.tracker-example.com' 150000; echo 'ccm: {resources: [file: {name: /srv/a, content: text}]}'; } >m.yaml
ends 101 sh -c 'ulimit -v 16000; exec /files/early apply m.yaml'
grep -q '^ccm: error: out of memory' out.txt && grep -q 'next run will continue' out.txt || fail "$(cat out.txt)"
ends 0 /files/early apply m.yaml
[ "$(cat /srv/a)" = text ] || fail "the file is wrong"
