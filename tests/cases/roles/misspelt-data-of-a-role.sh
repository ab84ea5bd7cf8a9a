# A role reads relayhost in a template, and is given relay_host.
# Right: an error in a run and in a check, with the right name. The right key passes both.
echo 'relayhost = [[ if Data.relayhost ]][[ Data.relayhost ]][[ end ]]' >main.cf.jet
manifest mail.yaml <<'EOF'
- file: [/srv/main.cf: {ensure: present, content: "{{ jet('main.cf.jet') }}"}]
EOF
manifest <<'EOF'
- apply: [mail.yaml: {data: {relay_host: smtp.example.org}}]
EOF
text='mail.yaml neither declares nor reads the key relay_host of data, did you mean relayhost?'
refuses 1 "$text"
ends 1 ccm check m.yaml
grep -qF "$text" out.txt || fail "no mistake: $(cat out.txt)"
sed -i s/relay_host/relayhost/ m.yaml
ends 0 ccm check m.yaml
applies
grep -q neither out.txt && fail "a false warning"
grep -qx 'relayhost = smtp.example.org' /srv/main.cf || fail "the relay is not set"
