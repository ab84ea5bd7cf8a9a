# Sets keys to private data, and to values that the program would cut off at a comment mark.
# Right: a diff hides the private value, and only a mark outside of quotes gives a warning.
manifest <<'M'
- file:
    - defaults: {ensure: present}
    - /srv/a.json: {into: json, values: {token: "{{ Data.pw }}", port: 8080}}
    - /srv/a.ini: {into: ini, values: {token: "{{ Data.pw }}"}}
    - /srv/a.txt: {into: block, content: "token {{ Data.pw }}"}
M
for format in report log json; do
    echo 'data: {pw: "hunter\"2"}' | ccm apply --noop --diff --format $format --hiera - m.yaml >out.txt 2>&1
    [ "$(grep -c '+.*token.*REDACTED' out.txt)" = 3 ] && grep -q 8080 out.txt && ! grep -q hunter out.txt || fail "$(cat out.txt)"
done

manifest <<'M'
- file:
    - defaults: {ensure: present, into: ini}
    - /srv/gitconfig: {values: {client: {cut: "hunter #2", whole: '"a#b"', whole-too: "a#b"}}}
    - /srv/b.ini: {values: {cut: "hunter #2", whole: "a#b"}}
    - /srv/b.service: {values: {whole: "a #b"}}
M
applies
[ "$(grep -c 'value of cut has a #' out.txt)" = 2 ] && ! grep -q 'whole\|hunter' out.txt || fail "$(cat out.txt)"
stable; ! grep -q 'has a #' out.txt || fail "a second run warns"
