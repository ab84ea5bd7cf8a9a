# A build server without the key checks a site with secrets. A template misspells a public value.
# Right: the correct site passes, and the name that is close to a known one is a mistake.
need age age-keygen
age-keygen -o key 2>/dev/null
echo 'data: {password: s3cret-value}' | age -r "$(age-keygen -y key)" -o s.age
manifest <<'END'
- file:
    - /srv/main.cf: {ensure: present, content: "{{ template('main.templ') }}"}
    - /srv/login: {ensure: present, content: "{{ Data.password }}"}
END
printf '  secrets: [s.age]\ndata: {mail_relay: mx.example.net}\n' >>m.yaml
echo 'relayhost = {{ Data.mail_relay }}' >main.templ
ends 0 ccm check m.yaml
echo 'relayhost = {{ Data.mail_realy }}' >main.templ
ends 1 ccm check m.yaml
grep -q Data.mail_relay out.txt || fail "the right name is not suggested"
# A secret may have such a name, if the manifest declares it.
sed -i 's/^data: .*/data:\n  mail_relay: mx\n  # @require\n  mail_realy:/' m.yaml
ends 0 ccm check m.yaml
