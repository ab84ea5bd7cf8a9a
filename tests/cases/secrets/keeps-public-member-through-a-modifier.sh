# A map has a secret member. Files get its keys and a public member through modifiers of `lookup`.
# Right: they stay readable, unlike those with the whole map or with a part of a secret.
(umask 077; echo 'data: {users: {ann: {password: "battery<staple>"}}, login: "{\"user\": \"app\", \"key\": \"correct-horse\"}"}' >secrets.yaml)
manifest <<'END'
- file:
    - /srv/key: {content: "{{ lookup('data.users|@keys|0') }}"}
    - /srv/member: {content: "{{ lookup('data.users|@values|0.shell') }}"}
    - /srv/keys: {content: "{{ lookup('data.users|@keys|@tostr') }}"}
    - /srv/all: {content: "{{ lookup('data.users|@tostr|@tostr') }}"}
    - /srv/part: {content: "key={{ lookup('data.login|@fromstr|key') }}"}
END
printf '%s\n' '  secrets: [secrets.yaml]' 'data: {users: {ann: {shell: sh}}}' >>m.yaml
applies; has_modes '644 644 644 600 600' /srv/{key,member,keys,all,part}
