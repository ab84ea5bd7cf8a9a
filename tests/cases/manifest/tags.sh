# A value starts with `!`, which YAML reads as a tag: a negation, or a habit from Ansible or cloud-init.
# Right: it is refused at its line before any change. Tags that do no harm pass.
. "$LIB/slips.sh"
echo mine >/srv/a; chmod 600 /srv/a
for property in $'control:\n      if: !Data.keep' $'control:\n      if: !!Data.keep' 'content: ! test' 'content: !includedir /x' 'content: !!binary AAAA'; do
    manifest <<<$'- file:\n    name: /srv/a\n    ensure: present\n    '"$property"
    refuses 1 "m.yaml:$(wc -l <m.yaml):"; ends 1 ccm check m.yaml
done
vault=$'!vault |\n    $ANSIBLE_VAULT;1.1;AES256\n    30313233'
echo $'data:\n  password: '"$vault" >vars.yaml; chmod 600 vars.yaml
manifest <<<'- file: [/srv/a: {ensure: present, content: "{{ Data.password }}"}]'
refuses 1 vars.yaml:2 --hiera vars.yaml m.yaml
echo '  secrets: [vars.yaml]' >>m.yaml; refuses 1 vars.yaml:2
echo $'data:\n  password: !hunter2' >vars.yaml; refuses 1 vars.yaml:2; lacks hunter2
grep -qx mine /srv/a || fail "the file has changed"
echo $'data:\n  password: !unsafe k7%x{9q' >vars.yaml; echo "unread: $vault" >facts.yaml
silent --facts facts.yaml m.yaml
grep -qxF 'k7%x{9q' /srv/a || fail "the value has not arrived"
echo $'data:\n  password: !unsafe "%{lookup(\'a\')}"' >vars.yaml; silent --facts facts.yaml m.yaml; has_text /srv/a "%{lookup('a')}"
