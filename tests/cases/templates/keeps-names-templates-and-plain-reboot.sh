# A site has variables with the names of new functions, .j2 files in ccm's own languages, and a reboot as a plain command.
# Right: all of it works as in 0.6.0.
. "$LIB/counted.sh"
program shutdown
echo '{{ Data.port }} ${ Data.port } {{ let port = 1; port }} {{ len("ab") }}' >a.j2
echo '[[ ipaddr := Data.port ]][[ ipaddr ]] {{ port }}' >b.j2
strict <<'M'
- exec: [/opt/shutdown -r +1: {}]
- file:
    - /srv/a: {ensure: present, content: "{{ template('a.j2') }}"}
    - /srv/b: {ensure: present, content: "{{ jet('b.j2') }}"}
    - /srv/c: {ensure: present, content: "{{ let output = 1; let glob = 2; let ipaddr = 3; let succeeds = 4; output + glob + ipaddr + succeeds }}"}
M
echo 'data: {port: 80, len: 9}' >>m.yaml
applies; has_text /srv/a '80 80 1 2'; has_text /srv/b '80 {{ port }}'; has_text /srv/c 10; calls shutdown 1
exits 1 grep -qF b.j2 out.txt || fail "a warning about a real jet template"
