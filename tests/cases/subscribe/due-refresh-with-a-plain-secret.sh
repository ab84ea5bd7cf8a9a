# ccm 0.5.0 has left a record with the secrets of three commands: one is done, and two were skipped.
# Right: the next runs do only those two, and the first run removes the secrets from the record.
(umask 077 && echo 'data: {a: word-1, b: word-2, c: word-3}' >secret.yaml)
manifest <<'EOF'
- file: [/srv/conf: {ensure: present}]
- exec:
    - defaults: {provider: shell, refreshonly: true, subscribe: ["file#/srv/conf"]}
    - echo {{ Data.a }} >>/srv/ran: {}
    - echo {{ Data.b }} >>/srv/ran: {}
    - echo {{ Data.c }} >>/srv/ran: {control: {if: "fileExists('/srv/go')"}}
EOF
touch /srv/conf && mkdir -p /var/lib/ccm/pending
record=/var/lib/ccm/pending/$(printf %s "$PWD/m.yaml" | sha256sum | cut -c-16)
waiting='["exec#echo word-2 >>/srv/ran","exec#echo word-3 >>/srv/ran"]'
cat >"$record" <<EOF
{"changed":{"file#/srv/conf":{"all but":["exec#echo word-1 >>/srv/ran"],"in":[""],"only":$waiting,"owed to":$waiting}},"manifest":"$PWD/m.yaml"}
EOF
applies --hiera secret.yaml m.yaml
has_text /srv/ran word-2
[ "$(grep -c word- "$record")" = 0 ] || fail "a secret stays: $(cat "$record")"
touch /srv/go
applies --hiera secret.yaml m.yaml
[ "$(xargs </srv/ran)" = 'word-2 word-3' ] && [ ! -e "$record" ] || fail "ran: $(cat /srv/ran "$record")"
