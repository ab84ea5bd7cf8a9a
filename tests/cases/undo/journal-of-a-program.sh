# A user upgrades a program of 30 MB with --undo-on-failure, on a disk with gigabytes free and without undo.yaml.
# Right: the program is replaced. If a later resource fails, the old program comes back.
# Tier: slow
[ "$(df --output=avail -m /var/lib | tail -1)" -gt 2000 ] || { echo "needs 2 GB"; exit 77; }
for version in 1 2; do head -c 30M /dev/urandom >app$version; done; cp app1 /usr/local/bin/app
manifest <<'END'
- file: {name: /usr/local/bin/app, ensure: present, source: app2, mode: "0755"}
- exec: {name: test -e /srv/healthy, provider: shell, undo: "true"}
END
ends 4 ccm apply m.yaml --undo-on-failure; cmp -s app1 /usr/local/bin/app || fail "the old program is not back"
touch /srv/healthy
applies m.yaml --undo-on-failure; cmp -s app2 /usr/local/bin/app || fail "the program is not replaced"
