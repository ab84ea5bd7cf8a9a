# A server, and a mesh whose machines run one module.
. "$LIB/nats-server.sh"
need nats
mkdir -p modules/m /etc/choria/ccm/keys
nats() { command nats --context CCM "$@"; }
# machines NAME...: writes the record.
machines() { { echo machines:; printf '  %s: {modules: [m]}\n' "$@"; } >mesh.yaml; }
# runs COMMAND: writes the module.
runs() { echo "resources: [{exec: {name: job, provider: shell, command: \"$1\"}}]" >modules/m/module.yaml; }
publish() { ccm mesh publish FLEET "$@" >out.txt 2>&1; }
status() { ccm mesh status FLEET "$@" >out.txt 2>&1; }
# shows PATTERN: the last output must have such a line.
shows() { grep -qE -- "$1" out.txt || fail "no \"$1\" in: $(cat out.txt)"; }
revision() { nats object get FLEET "$1" -f -O object >/dev/null && sha256sum <object | cut -c1-64; }
# reports NAME STATE [MEMBERS]: stores a report about the published revision, as an agent does.
reports() {
    local revision
    revision=$(revision "$1")
    nats kv put FLEET_STATUS "$1" "{\"state\":\"$2\",\"seen\":\"$revision\",\"applied\":\"$revision\"${3:+,$3}}" >/dev/null
}
