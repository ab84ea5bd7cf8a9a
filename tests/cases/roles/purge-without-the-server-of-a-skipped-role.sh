# A board got a role from a server in the workshop. In the field that role is skipped, and its server cannot be reached.
# Right: a purge still removes a stray file.
# Tier: slow
mkdir files /srv/app; echo a >files/a; touch /srv/done /srv/app/stray
manifest <<'END'
- apply: ["http://127.0.0.1:8099/setup.yaml": {control: {unless: "fileExists('/srv/done')"}}]
- file: [/srv/app: {ensure: directory, source: files, recurse: true, purge: true}]
END
applies; [ "$(ls /srv/app)" = a ] || fail "the folder has $(ls /srv/app)"
