# The user replaces ansible_hostname by what the table of docs/templates.md gives, on a machine with a dotted name.
# Right: the name without its domain, as in Ansible.
. "$LIB/counted.sh"
hostname nas.example.org
echo "[[ $(grep -m1 '^| `ansible_hostname`' /checkout/docs/templates.md | cut -d'|' -f3 | cut -d'`' -f2) ]]" >name.jet
strict <<'END'
- file:
    - /srv/name: {content: "{{ jet('name.jet') }}"}
END
applies
has_text /srv/name nas
