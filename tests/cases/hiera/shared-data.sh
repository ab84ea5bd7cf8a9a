# A manifest shares files of data with its roles.
# Right: the files win over a role's defaults, the manifest over the files, and lists are replaced.
. "$LIB/levels.sh"; . "$LIB/shared-data.sh"
gives() { is silent '' "${@:2}"; wrote "$1"; }
site; gives 'mail.example.org a,b 587 false 1'
site 'domain: nas.org, nets: [c], smtp: {tls: true}'; gives 'mail.nas.org c 587 true 1'
ends 0 ccm hiera parse --explain m.yaml
has_text out.txt 'domain = "nas.org"  m.yaml:5  data
nets.0 = "c"  m.yaml:5  data
relay = "mail.nas.org"  data/group.yaml:1  data
smtp.port = 587  data/all.yaml:1  data
smtp.tls = true  m.yaml:5  data'
ends 0 ccm hiera parse --query smtp.port m.yaml; has_text out.txt 587
ccm apply --render m.yaml >rendered.yaml || fail "--render fails"
stable rendered.yaml

site '' 'data: {nets: [x], smtp: {tls: true}}'; gives 'mail.example.org x 587 true 1'
site '' 'data: {nets: [x]}, lists: join'; gives 'mail.example.org a,b,x 587 false 1'
echo 'data: {nets: [h], smtp: {tls: true}}' >h.yaml
site; gives 'mail.example.org a,b,h 587 true 1' --hiera h.yaml
site '' 'data: {nets: "{{ Data.nets }}"}'; gives 'mail.example.org a,b,h 587 true 1' --hiera h.yaml

# A result is not evaluated again.
site 'domain: "{{ `{{ 1 + 1 }}` }}"'; gives 'mail.{{ 1 + 1 }} a,b 587 false 1'

# A later file extends a list. A key of another machine's level is shared too.
cat >data/group.yaml <<'END'
hierarchy: {order: ["in:{{ Data.domain }}"]}
data: {nets: "{{ concat(Data.nets, ['g']) }}"}
overrides: {in:big.org: {size: 9}}
END
site; gives 'none a,b,g 587 false 1'
site 'size: 2'; gives 'none a,b,g 587 false 2'
site 'domain: big.org'; gives 'none a,b,g 587 false 9'
site; printf 'hierarchy: {order: [here]}\noverrides: {here: {size: 3}}\n' >>m.yaml; gives 'none a,b,g 587 false 3'

# The files of a child hold for that child and its children only.
site 'size: 2'; mv m.yaml host.yaml
manifest <<'END'
- apply: [host.yaml: {}]
- file: [/srv/top: {ensure: present, content: "{{ Data.domain ?? 'unknown' }}"}]
END
gives 'none a,b,g 587 false 2'; has_text /srv/top unknown

# The mode of a file does not hide its values.
chmod 600 data/*; site
applies --diff m.yaml; grep -q 'none a,b,g 587 false 1' out.txt || fail "the diff hides shared values"
