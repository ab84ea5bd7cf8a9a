# Every block of docs/fleet/setup.md is followed word for word, with three servers, and gw and nas as machines with their own files.
# Right: all data has three replicas, the fleet outlives a server, a bad revision is undone, only nas decrypts, and both recoveries work.
# Tier: system
. "$LIB/fleet-cluster.sh"
need age age-keygen
has_text <(sed -n 's/^```\(.\)/\1/p' $PAGE | paste -sd,) "console certificate,text nats.conf,text server.conf,console server,json admin,json fleet,json nas,\
yaml mesh.yaml,yaml modules/files/module.yaml,console admin,yaml /etc/choria/ccm/policy.yaml,yaml /etc/choria/ccm/agent.yaml,text /etc/cron.d/ccm,\
console rollout,console admin,console identity,yaml nas.yaml,yaml mesh.yaml,console encrypt,console lost,console restored"

stop_all() { kill "${servers[@]}"; wait "${servers[@]}"; }
start_all
curl -s 127.0.0.1:8222/varz | jq -e '.write_deadline == 300e9' >/dev/null || fail "the server drops clients on slow lines"

block 'json admin' >~/.config/nats/context/CCM.json
mkdir modules/files
for file in mesh.yaml modules/files/module.yaml; do block "yaml $file" >$file; done
follows admin
replicated OBJ_FLEET KV_FLEET_STATUS REGISTRATION

install_machine gw fleet; install_machine nas nas
on nas cp fleet.pub /etc/fleet.pub
ends 0 on nas env PATH=/usr/bin:/bin sh -c "$(block 'text /etc/cron.d/ccm' | cut -d' ' -f7-)"
status; shows '^nas +current'
for name in gw nas; do on $name ccm agent 2>$name.log & done

# offers PORT: changes the module of nas.
offers() { block 'yaml modules/files/module.yaml' | sed "s/8080/$1/" >modules/files/module.yaml; }
has_port() { has_text <(on nas cat /etc/files.conf) "port=$1"; }
rolls_out() { offers "$1"; follows rollout; has_port "$1"; }
# reaches_all: each agent fetches and applies what is published now. It may still be connecting.
reaches_all() {
    for name in gw nas; do within 60 on $name ccm agent run >run.txt 2>&1 || fail "$name: $(cat run.txt)"; done
    within 60 status || fail "not current: $(cat out.txt)"
}
reaches_all; rolls_out 8081
offers 8082; echo '  - exec: {name: /bin/false}' >>modules/files/module.yaml
ends 1 sh -ec "$(commands rollout)"; shows 'nas undone'; has_port 8081; offers 8081

follows admin 2; replicated KV_SECRETS
ends 0 on nas sh -ec "$(commands identity)"
block 'yaml nas.yaml' >nas.yaml; block 'yaml mesh.yaml' 2 >mesh.yaml
follows encrypt
has_text <(on nas sh -c 'stat -c %a /etc/backup.token; cat /etc/backup.token') $'600\ns3cret'
exits 1 grep -rq s3cret data || fail "the servers have the secret"
ends 1 on gw ccm apply --noop --node nas obj://FLEET/nas.ccm; shows 'nas.age'
exits 1 grep Violation n?.log || fail "an agent needs more than its user may do"

# The backup is made now. The next revision is rolled out without the first server.
stop_all; cp -a data backup; start_all; replicated OBJ_FLEET KV_FLEET_STATUS
kill -9 "${servers[1]}"; wait "${servers[1]}"; unset 'servers[1]'
reaches_all; rolls_out 8083

stop_all; rm -r data; mv backup data; start_all; replicated OBJ_FLEET KV_FLEET_STATUS
is_refused() { on nas ccm agent run >run.txt 2>&1; status; grep -q '^nas  *refused.*older than' out.txt; }
within 60 is_refused || fail "the bundle of the backup is not refused: $(cat out.txt)"
offers 8081; publish --key fleet.key; shows 'nas.ccm unchanged'
follows restored; reaches_all; has_port 8081

stop_all; rm -r data; start_all
offers 8084; follows lost; replicated OBJ_FLEET KV_FLEET_STATUS REGISTRATION
reaches_all; has_port 8084
