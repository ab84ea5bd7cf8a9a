# A checkout has the umask 027. A role gets a public text of the site, and also a key of the machine.
# The public text must stay public, and may enter a readable file.
(umask 077; echo keykeykey >/etc/app.key); echo old >/srv/banner
umask 027
echo welcome >banner.txt
manifest <<'E'
- apply: [{r.yaml: {data: {banner: "{{ file('banner.txt') }}", key: "{{ file('/etc/app.key') }}"}}}]
E
manifest r.yaml <<'E'
- file:
    - /srv/new: {content: "{{ Data.banner }}"}
    - /srv/banner: {content: "{{ Data.banner }}"}
    - /srv/key: {content: "{{ Data.key }}", mode: "0600"}
E
ccm apply m.yaml >out.txt 2>&1; code=$?
[ "$code $(stat -c %a /srv/new)" = "0 644" ] || fail "exit $code, new has $(stat -c %a /srv/new): $(grep -m1 ERROR out.txt)"
