# Ansible's `!unsafe` keeps a value from being evaluated.
# Right: the value is literal, in data, properties, facts and secrets, and after `--render`. One that names `Data` stops the run.
. "$LIB/levels.sh"
for value in 'p{{ 2*3 }}w' 'p${ 2*3 }w'; do
    data="password: !unsafe '$value'"; writes 'content: "{{ Data.password }}"'
    is silent ''; wrote "$value"
done
data="port: 1, text: !unsafe '{{ Data.port }}'"; writes 'content: "{{ Data.text }}"'
is stop '!unsafe names a variable'

for template in true false; do
    data=; writes "template: $template, content: !unsafe '{{ .Name }}'"
    is silent ''; wrote '{{ .Name }}'
    ccm apply m.yaml --render >rendered.yaml; rm /srv/out
    applies rendered.yaml; wrote '{{ .Name }}'
done

echo "format: !unsafe '{{ .Name }}'" >facts.yaml; writes 'content: "{{ Facts.format }}"'
is silent '' --facts facts.yaml; wrote '{{ .Name }}'

echo "data: {password: !unsafe 'hunter{{ 2 }}'}" >secret.yaml; chmod 600 secret.yaml; writes 'content: "{{ Data.password }}"'
is silent '' --hiera secret.yaml; wrote 'hunter{{ 2 }}'
rm /srv/out; sed -i 's/^ccm:$/&\n  secrets: [secret.yaml]/' m.yaml
applies; wrote 'hunter{{ 2 }}'
