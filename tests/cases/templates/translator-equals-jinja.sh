# The user translates a template with examples/from-ansible/j2jet.py.
# Right: ccm writes what Jinja does, also for an empty list, a map and a last comment.
# What cannot be translated is named by its line, and the output cannot replace a file.
[ -e /usr/lib/python3/dist-packages/jinja2/__init__.py ] || { echo "needs python3-jinja2"; exit 77; }
translate() { /usr/bin/python3 /checkout/examples/from-ansible/j2jet.py "$1" >a.jet 2>err.txt; }
cat >a.j2 <<'EOF'
{% for block in shares if block.open | default(true) %}
[{{ block.name }}]
{% endfor %}
{% if ports %}
ports={{ ports | join(',') }}
{% endif %}
{% for item in zones %}
{{ item }}
{% endfor %}
{# a note #}
end
EOF
translate a.j2 || fail "not translated"
manifest <<'EOF'
- file:
    - /srv/a: {content: "{{ jet('a.jet') }}"}
EOF
cat >>m.yaml <<EOF
  strict: true
data: {shares: [{name: a}, {name: b, open: false}], ports: [], zones: {lan: eth0}}
EOF
applies
has_text /srv/a $'[a]\nlan\nend'
for code in 'x | to_yaml' 'inventory_hostname == "nas"' 'x or "b"' 'x +'; do
    printf 'a\n{{ %s }}\n' "$code" >b.j2
    exits 1 translate b.j2 && grep -q 'b.j2:2: cannot translate' err.txt || fail "$code is not refused by its line"
    refuses 1 a.jet
done
