# A role comes from a server. It removes a file, and its next resource prints a list with brackets.
# Right: the role is checked before its first change, so the file stays.
. "$LIB/web.sh"
serve; echo old >/etc/old.conf
manifest /srv/role.yaml <<'END'
- file:
    - /etc/old.conf: {ensure: absent}
    - /etc/new.conf: {content: "allow {{ Data.users }}"}
END
echo 'data: {users: [ann, bob]}' >>/srv/role.yaml
manifest <<<"- apply: ['$WEB/role.yaml': {}]"
refuses 4 printed-list; has_text /etc/old.conf old
