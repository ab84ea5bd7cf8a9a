# A file drops a map with `null`, as the manual advises. Empty keys declare a value, and end a text or a list.
# Right: each is null, and nothing warns.
. "$LIB/slips.sh"
printf '%s\n' data: '  ssh: {port: 2222}' '  proxy: web' '  admins: [ann]' '  mail:' >all.yaml
printf '%s\n' data: '  ssh: null' '  proxy:' '  admins:' '  mail: {relay: a}' >gate.yaml
manifest <<<'- file: [/srv/out: {content: "{{ Data.ssh?.port ?? 22 }} {{ Data.proxy ?? `none` }} {{ len(Data.admins ?? []) }} {{ Data.mail.relay }}"}]'
echo '  shared_data: [all.yaml, gate.yaml]' >>m.yaml
applies; unwarned; has_text /srv/out '22 none 0 a'
