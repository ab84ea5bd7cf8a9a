# Gives the login of --host another home: first with its key in the manifest, then after a command has copied the home.
# Right: both work.
# Tier: slow
. "$LIB/login.sh"
server 192.0.2.2; KEY=$(cat ~/.ssh/id_ed25519.pub)
manifest <<<"- user: [ops: {home: /srv/one, authorized_keys: ['$KEY']}]"
applies --host gate --sudo m.yaml; [ "$(ssh gate pwd)" = /srv/one ] || fail "no login in the new home"
manifest <<'END'
- exec: [cp -a /srv/one /srv/two: {creates: /srv/two}]
- user: [ops: {home: /srv/two}]
END
applies --host gate --sudo m.yaml; [ "$(ssh gate pwd)" = /srv/two ] || fail "no login in the copied home"
