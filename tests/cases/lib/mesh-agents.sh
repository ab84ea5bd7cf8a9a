# A mesh whose machines are real agents under runit.
. "$LIB/mesh.sh"

# record NAME...: these machines run the module m.
record() { local n=0; { echo machines:; for name; do echo "  $name: {address: 10.20.0.$((++n)), modules: [m]}"; done; } >mesh.yaml; }
# module <<EOF: the resources of the module m.
module() { { echo resources:; sed 's/^/  /'; } >modules/m/module.yaml; }
# offer TEXT [RESOURCE...]: the module writes TEXT into /srv/revision, and has these further resources.
offer() { printf -- '- %s\n' "file: {name: /srv/revision, ensure: present, content: $1}" "${@:2}" | module; }
current() { ccm mesh status FLEET >status.txt 2>&1; }
# machine NAME [LINE...]: an agent under runit, with these further lines in its configuration. It has its own host name,
# state and /opt/m, which is /case/NAME from outside. Its program is /opt/m/ccm, its configuration /opt/m/agent.yaml.
machine() {
    need runsv sv
    mkdir -p "$1"/sv/ccm-agent /opt/m /etc/service /etc/sv /var/lib/ccm
    cp /usr/local/bin/ccm "$1/ccm"
    printf '%s\n' "manifests: [obj://FLEET/$1]" 'report: kv://FLEET_STATUS' "${@:2}" >"$1/agent.yaml"
    printf '#!/bin/sh\nexec /opt/m/ccm agent --config /opt/m/agent.yaml 2>>/opt/m/log\n' >"$1/sv/ccm-agent/run"
    chmod +x "$1/sv/ccm-agent/run"
    unshare --uts --mount sh -ec "hostname $1; mount --bind $1 /opt/m; mount --bind $1/sv /etc/sv
        for folder in /run /var/lib/ccm /etc/service; do mount -t tmpfs -o mode=755 none \$folder; done
        ln -s /etc/sv/ccm-agent /etc/service/; exec runsv /etc/sv/ccm-agent" >/dev/null 2>&1 &
}
