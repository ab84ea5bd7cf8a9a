# A small script is pasted into `content`. Its only variable in braces is its argument, ${1}.
# Right: a check and a run fail, with the hint that ${HOME} gets. Both remedies keep the script as written.
script() {
    manifest <<EOF
- file:
    - /usr/local/bin/drop-cache:
        ensure: present
        mode: "0755"
        template: $1
        content: |
          #!/bin/sh
          rm -r "/srv/cache/$2"
EOF
}
hint='${1} is evaluated as a ccm expression; for a shell variable write'
script true '${1}'
ends 1 ccm check m.yaml
grep -F "$hint" out.txt | grep -q '`template: false` on a file resource (m.yaml:10:33)' || fail "check: $(cat out.txt)"
refuses 1 "$hint"

for remedy in 'false ${1}' 'true {{ "${1}" }}'; do
    script "${remedy%% *}" "${remedy#* }"
    ends 0 ccm check m.yaml
    applies
    grep -qF "$hint" out.txt && fail "a warning for $remedy"
    mkdir -p /srv/cache/{1,7}
    drop-cache 7
    [ -d /srv/cache/1 ] && [ ! -d /srv/cache/7 ] || fail "the script removes the wrong folder: $(tail -n 1 /usr/local/bin/drop-cache)"
done

echo 'echo ${1}' >script.templ
manifest <<'EOF'
- file: {name: /srv/script, ensure: present, content: "{{ template('script.templ') }}"}
EOF
ends 1 ccm check m.yaml
grep -qF "$hint" out.txt || fail "check of a template file: $(cat out.txt)"
refuses 1 "$hint"
grep -qF script.templ:1:6 out.txt || fail "no position for a template file: $(cat out.txt)"
