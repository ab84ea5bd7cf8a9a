# Beside the selected role, one role has a mistake, one is switched off, and one is written by the run.
# Right: the mistake fails as in a whole run, and holds `purge`. The role that is off is no error, and the new one is searched.
mkdir tree /srv/conf.d; touch /srv/conf.d/of-broken
manifest web.yaml <<<'- file: [/srv/conf.d: {ensure: directory, source: tree, recurse: true, purge: true}]'
manifest broken.yaml <<<'- file: [/srv/conf.d/of-broken: {ensure: present, misspelt: true}]'
manifest off.yaml <<<'- file: [/srv/off: {ensure: present}]'
manifest <<<'- apply: [web.yaml: {}, broken.yaml: {}, off.yaml: {control: {if: "false"}}, gone.yaml: {control: {if: "false"}}]'
refuses 4 misspelt m.yaml --select web.yaml
[ -e /srv/conf.d/of-broken ] || fail "purge has removed the file of the unreadable role"
refuses 1 'matches nothing that can be read' m.yaml --select 'file#/srv/conf.d/of-broken'
grep -q misspelt out.txt || fail "the mistake is not shown"
sed -i 's/, misspelt: true//' broken.yaml
stable m.yaml --select 'file#/srv/off'
grep -q 'apply#off.yaml skipped' out.txt && [ ! -e /srv/off ] || fail "the role that is off is not shown as skipped"

manifest new.yaml <<<'- file: [/srv/made-new: {ensure: present}, /srv/other: {ensure: present}]'
manifest /srv/made.yaml <<<'- file: [/srv/old: {ensure: present}]'
manifest <<'END'
- file: [/srv/made.yaml: {ensure: present, source: new.yaml}]
- apply: [/srv/made.yaml: {}]
END
applies m.yaml --select 'file#/srv/made*'
[ -e /srv/made-new ] && [ ! -e /srv/other ] || fail "the rewritten role has left $(ls /srv)"
