# A site or a role has `strict: true`.
# Right: a slip ends it before any change, or else fails its resource. What the run itself makes is no mistake.
strict() { echo '  strict: true' >>"$1"; }
manifest role.yaml <<'END'
- file: [/srv/own: {ensure: present, require: ["file#/srv/first"]}]
- file: [/srv/uploads: {ensure: absent, force: true, control: {unless: Data.keep}}]
END
manifest <<<'- file: [/srv/first: {ensure: present}]'$'\n''- apply: [role.yaml: {}]'
mkdir /srv/uploads; cp m.yaml site.yaml; strict site.yaml
refuses 1 role.yaml:4 site.yaml
ends 1 ccm check site.yaml
[ ! -e /srv/first ] || fail "the caller has changed the machine"

# A child that the run writes shows its slip only at its turn.
manifest late.yaml <<<'- file: [/srv/first: {ensure: present, source: role.yaml}]'$'\n''- apply: [/srv/first: {}]'; strict late.yaml
refuses 4 Data.keep late.yaml
[ -e /srv/own ] && [ -e /srv/uploads ] || fail "not only the resource with the slip has failed"

rm /srv/{first,own}; strict role.yaml
refuses 4 Data.keep
[ -e /srv/first ] && [ ! -e /srv/own ] || fail "a strict role was not checked at its start"
sed -i 's/Data.keep/"& ?? true"/' role.yaml
applies; applies late.yaml; stable site.yaml

manifest <<<'- exec: [touch /case/built: {}]'$'\n''- file: [/srv/built: {ensure: present, source: built}]'; strict m.yaml
applies; [ -e /srv/built ] || fail "the built source is not copied"
rm built /srv/built; sed -i 's|/case/built|/case/other|' m.yaml; refuses 4 built
sed -i /exec:/d m.yaml; refuses 1 'source built does not exist'
manifest <<<'- exec: [touch /case/built: {}]'$'\n''- file: [/srv/built: {ensure: present, source: /case/built}]'; strict m.yaml
applies

# A value for the first run is not needed later.
echo 'token={{ Environ.TOKEN }}{{ Data.token }}' >join.templ; echo joined >/srv/join
manifest <<<"- file: [/srv/join: {ensure: present, replace: false, content: \"{{ template('join.templ') }}\"}]"; strict m.yaml
stable
