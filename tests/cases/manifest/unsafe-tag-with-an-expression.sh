# Ansible's `!unsafe` keeps a value from being evaluated. To ccm the tag means nothing.
# Right: a plain warning if the value has a delimiter, without quoting a secret. Facts and other values get none.
. "$LIB/levels.sh"
for value in 'p{{ 2*3 }}w' 'p${ 2*3 }w'; do
    data="password: !unsafe '$value'"; writes 'content: "{{ Data.password }}"'
    is plain '!unsafe does not'; wrote p6w
done
data='password: "{{ `p{{ 2*3 }}w` }}"'; writes 'content: "{{ Data.password }}"'
is silent ''; wrote 'p{{ 2*3 }}w'

data=; writes "template: false, content: !unsafe '{{ .Name }}'"
is plain '!unsafe does not'; wrote '{{ .Name }}'

echo "format: !unsafe '{{ .Name }}'" >facts.yaml; writes 'content: "{{ Facts.format }}"'
is silent '' --facts facts.yaml; wrote '{{ .Name }}'

echo "data: {password: !unsafe 'hunter{{ 2 }}'}" >secret.yaml; chmod 600 secret.yaml; writes 'content: "{{ Data.password }}"'
is plain secret.yaml:1 --hiera secret.yaml
exits 1 grep hunter out.txt check.txt strict.txt || fail "the secret is shown"
