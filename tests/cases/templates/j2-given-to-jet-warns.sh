# A template from Ansible is given to jet() without being translated, so `{{ secret }}` itself becomes the password.
# Right: a plain warning names the file and template().
echo 'requirepass {{ secret }}' >redis.conf.j2
manifest <<<"- file: [/srv/redis.conf: {ensure: present, content: \"{{ jet('redis.conf.j2') }}\"}]"
printf '  strict: true\ndata: {secret: abcd1234}\n' >>m.yaml
applies
grep -qF redis.conf.j2 out.txt && grep -qF 'template(' out.txt || fail "wrote '$(cat /srv/redis.conf)' without a warning"
echo '{{ $labels.instance }} {{- .Name }}' >redis.conf.j2
applies; exits 1 grep -F 'template(' out.txt || fail "a warning for a template of Go"
