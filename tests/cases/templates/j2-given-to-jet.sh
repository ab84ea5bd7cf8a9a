# A template from Ansible is given to jet() without being translated, so `{{ secret }}` itself becomes the password.
# Right: the run stops, and names the file and template().
echo 'requirepass {{ secret }}' >redis.conf.j2
manifest <<<"- file: [/srv/redis.conf: {ensure: present, content: \"{{ jet('redis.conf.j2') }}\"}]"
printf '  strict: true\ndata: {secret: abcd1234}\n' >>m.yaml
refuses 1 redis.conf.j2
grep -qF 'template(' out.txt && [ ! -e /srv/redis.conf ] || fail "no advice, or the file is written: $(cat out.txt)"
echo '{{ $labels.instance }} {{- .Name }}' >redis.conf.j2
applies; exits 1 grep -F 'template(' out.txt || fail "a warning for a template of Go"
