# Two refreshes differ only in a secret. One is skipped at first.
# Right: the next run does that one, and only that one.
(umask 077; echo 'data: {password: plain-word-1, other: plain-word-2}' >secret.yaml)
manifest <<'EOF'
- file:
    - /srv/conf: {ensure: present, content: new}
- exec:
    - defaults: {provider: shell, refreshonly: true, subscribe: ["file#/srv/conf"]}
    - echo {{ Data.password }} >>/srv/ran: {}
    - echo {{ Data.other }} >>/srv/ran: {control: {if: "fileExists('/srv/booted')"}}
EOF
applies --hiera secret.yaml m.yaml
touch /srv/booted
applies --hiera secret.yaml m.yaml
stable --hiera secret.yaml m.yaml
[ "$(xargs </srv/ran)" = 'plain-word-1 plain-word-2' ] || fail "ran: $(cat /srv/ran)"
