# A role leaves that had overwritten a file and a line, and made a folder, a seed, and two files. Somebody has edited one.
# Right: only the unedited file goes. The run names what stays, and exits 0.
. "$LIB/retire.sh"
echo packaged >/etc/app.conf; echo 'port 80' >/etc/other.conf
revision <<'END'; applies
- file:
    - /srv/mark: {content: x}
    - /etc/app.conf: {content: ours}
    - /etc/app-plain.conf: {content: ours}
    - /etc/app-edited.conf: {content: ours}
    - /srv/db: {ensure: directory}
    - /srv/db.key: {content: first, replace: false}
    - /srv/db.log: {ensure: present}
- line: [/etc/other.conf: {pattern: "^port ", line: port 8080}]
END
echo mine >/etc/app-edited.conf; echo rows >/srv/db/table
revision <<<'- file: [/srv/mark: {content: x}]'; applies
gone /etc/app-plain.conf; there /srv/db.log
has_text /etc/app.conf ours; has_text /etc/app-edited.conf mine; has_text /srv/db/table rows; has_text /srv/db.key first; has_text /etc/other.conf 'port 8080'
for name in file#/etc/app.conf file#/etc/app-edited.conf line#/etc/other.conf; do reports $name stays; done
stable; ! grep -qF file#/etc/app.conf out.txt || fail "the warning does not end"
