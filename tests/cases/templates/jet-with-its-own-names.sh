# A jet template has variables called `in` and `keys`, a field `in`, jet's own pipe, and a field that only some entries have.
# Right: each name means what the template has given it.
echo '[[ keys := Data.rules ]][[ range _, rule := keys ]][[ in := rule.in ]][[ in ]] [[ rule.action | upper ]][[ rule.extra ]];[[ end ]]' >rules.jet
manifest <<'END'
- file: [/srv/rules: {ensure: present, content: "{{ jet('rules.jet') }}"}]
END
echo 'data: {rules: [{in: lan, action: accept}, {in: wan, action: drop, extra: " log"}]}' >>m.yaml
works
has_text /srv/rules 'lan ACCEPT;wan DROP log;'
