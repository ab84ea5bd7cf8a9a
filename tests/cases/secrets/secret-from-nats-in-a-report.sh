# Keeps a secret in NATS, as docs/fleet/setup.md says, and gives it to commands that fail and quote their arguments. One value is JSON.
# Right: the values are hidden in the log, in the report and in `mesh status`, and a file gets them as they are.
. "$LIB/mesh.sh"
server; machines a
{ nats kv add SECRETS && nats kv put SECRETS a.token tok-4711-example && nats kv put SECRETS a.db '{"password": "tok-4711-db"}'; } >/dev/null ||
    fail "set-up: bucket"
cat >modules/m/module.yaml <<'END'
resources:
  - exec: {name: join the network, command: "/bin/sleep --token={{ kvGet('SECRETS', 'a.token') }}"}
  - exec: {name: "/bin/sleep --password={{ fromJSON(kvGet('SECRETS', 'a.db')).password }}", logoutput: true}
  - file: {name: /srv/token, ensure: present, content: "{{ kvGet('SECRETS', 'a.token') }}"}
END
ends 0 ccm mesh publish FLEET
ends 4 ccm apply obj://FLEET/a --node a --report-to kv://FLEET_STATUS --diff --debug
mv out.txt log.txt
[ "$(cat /srv/token)" = tok-4711-example ] || fail "the file has $(cat /srv/token)"
nats kv get FLEET_STATUS a --raw >report.txt
status; shows '^a *failed.*--token=REDACTED'
grep -qF 'exec#/bin/sleep --password=REDACTED' report.txt || fail "the report is $(cat report.txt)"
! grep -m1 tok-4711 log.txt report.txt out.txt >found.txt || fail "the secret is in $(cat found.txt)"
