# A role passes one `ensure` to all its resources. Its reload must also run when the file is removed.
# Right: the reload runs, also with `strict`.
touch /srv/app.conf
manifest <<'END'
- file:
    - /srv/app.conf: {ensure: "{{ Data.ensure }}"}
- exec:
    - touch /srv/reloaded: {ensure: "{{ Data.ensure }}", refreshonly: true, subscribe: ["file#/srv/app.conf"]}
END
printf '  strict: true\ndata: {ensure: absent}\n' >>m.yaml
applies
[ -e /srv/reloaded ] || fail "no reload"
stable
