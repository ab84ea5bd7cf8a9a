# A secret reaches a file through a modifier of `lookup`, and as a member of a parsed map that a role gets.
# A key outside the site is as private as the manifest.
# Right: these files are closed, and one with a neighbour of that map is not.
. "$LIB/secret-data.sh"
mkdir -p /opt/sites/one; cd /opt/sites/one || exit; (umask 077; echo key >/srv/key.pem)
manifest role.yaml <<<'- file: [/srv/member: {content: "{{ Data.all.db.password }}"}, /srv/other: {content: "{{ Data.all.name }}"}]'
with_secrets <<'END'
- file:
    - /srv/modified: {content: "{{ lookup('data.password|@tostr') }}"}
    - /srv/copied: {source: /srv/key.pem}
- apply: [role.yaml: {data: {all: "{{ {'name': 'shop', 'db': fromJSON(toJSON({'password': Data.password}))} }}"}}]
END
chmod 600 m.yaml role.yaml; applies
has_modes '600 600 600 644' /srv/{modified,copied,member,other}
