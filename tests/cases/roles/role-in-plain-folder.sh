# A role in a folder runs its own scripts, loops over an empty list, and has a default list that its caller replaces.
# Right: all of that works, and a pipe gets the counts of the reference.
mkdir -p roles/web/bin
printf '#!/bin/sh\necho "$2" >"/srv/$1"\n' >roles/web/bin/setup; chmod +x roles/web/bin/setup
manifest roles/web/m.yaml <<'EOF'
- exec: {name: "./bin/setup a {{ join(Data.allow, ',') }}", creates: /srv/a}
- exec: {name: sh bin/setup b, in_folder: true, creates: /srv/b}
- exec: {name: ./setup c, cwd: bin, provider: shell, creates: /srv/c}
- exec: {name: bin/true, control: {if: false}}
- apply: {name: loop.yaml}
EOF
echo 'data: {allow: [0.0.0.0/0]}' >>roles/web/m.yaml
echo '{data: {sites: []}, ccm: {resources_jet_file: loop.jet}}' >roles/web/loop.yaml
printf '[[ range Data.sites ]]\n- exec: {name: /bin/false}\n[[ end ]]\n' >roles/web/loop.jet
echo '- apply: {name: roles/web/m.yaml, data: {allow: [10.0.0.0/8]}}' | manifest
refuses 1 'lists: replace'
sed -i 's/data:/lists: replace, &/' m.yaml
applies
[ "$(cat /srv/a)" = 10.0.0.0/8 ] || fail "allowed: $(cat /srv/a)"
sed -i '1i - exec:' roles/web/loop.jet
stable
grep -q 'skipped=5$' out.txt || fail "$(grep Child out.txt)"
ccm apply --render roles/web/loop.yaml >rendered.yaml; applies rendered.yaml
