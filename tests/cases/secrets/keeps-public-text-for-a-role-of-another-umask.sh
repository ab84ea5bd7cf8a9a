# A checkout has the umask 077, and passes a public text to a role that a package has installed.
mkdir /srv/role; manifest /srv/role/r.yaml <<'E'
- file: [{/srv/new: {content: "{{ Data.banner }}"}}]
E
umask 077; chmod 700 .
echo welcome >banner.txt
manifest <<'E'
- apply: [{/srv/role/r.yaml: {data: {banner: "{{ file('banner.txt') }}"}}}]
E
applies; has_modes 644 /srv/new
