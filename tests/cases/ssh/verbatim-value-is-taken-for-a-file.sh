# A value with `template: false` holds an expression of another program.
# Right: --host writes it as it is, as a local run does.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201
manifest gate.yaml <<'END'
- file: [/srv/main.tf.json: {ensure: present, into: json, template: false, values: {key: '${file("id.pub")}'}}]
END
applies --host gate gate.yaml
on gate grep -qF id.pub /srv/main.tf.json || fail "the value was not written"

# jet's brackets are text in a property. In a template, each form of a call names a file.
touch piped colon; echo '[[ "piped" | fileExists ]] [[ fileExists: "colon" ]]' >found.jet
manifest gate.yaml <<'END'
- file: [/srv/found: {ensure: present, content: "[[ file('x') ]] {{ jet('found.jet') }}"}]
END
applies --host gate gate.yaml
[ "$(on gate cat /srv/found)" = "[[ file('x') ]] true true" ] || fail "the target got: $(on gate cat /srv/found)"
