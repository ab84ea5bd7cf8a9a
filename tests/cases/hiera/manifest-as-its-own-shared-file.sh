# A machine's manifest is its own last shared file. No other file declares its keys.
# Right: roles and built values get them, other defaults stay, and nothing warns.
. "$LIB/strict.sh"
echo 'data: {zone: a.example, long: "{{ Data.short }}.{{ Data.zone }}"}' >all.yaml
echo 'data: {relay: "mail.{{ Data.zone }}"}' >servers.yaml
mkdir role; manifest role/manifest.yaml <<'END'
- file: [/srv/out: {mode: "0644", content: "{{ Data.port }} {{ Data.tries }} {{ Data.long }} {{ Data.relay }} {{ Data.web }}"}]
END
echo 'data: {port: 22, tries: 3}' >>role/manifest.yaml
strict '  shared_data: [all.yaml, servers.yaml, m.yaml]' <<<'- apply: [role: {}]'
echo 'data: {short: nas, port: 2222, zone: b.example, web: "www.{{ Data.zone }}"}' >>m.yaml
applies; has_text /srv/out '2222 3 nas.b.example mail.b.example www.b.example'
exits 1 grep level=WARN out.txt || fail "a warning: $(grep -m1 level=WARN out.txt)"
