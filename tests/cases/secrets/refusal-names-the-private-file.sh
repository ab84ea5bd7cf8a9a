# A line of a readable file has the content of a private file of the machine.
# Right: the refusal names that private file.
(umask 077; echo camera-7 >/etc/device-name); echo '127.0.0.1 localhost' >/srv/hosts
manifest <<<"- line: [name: {path: /srv/hosts, line: \"127.0.1.1 {{ trim(file('/etc/device-name')) }}\"}]"
refuses 4 /etc/device-name; grep 'everybody can read' out.txt | grep -qF /etc/device-name || fail "$(cat out.txt)"
chmod 644 /etc/device-name; applies
