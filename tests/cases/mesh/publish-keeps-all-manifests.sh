# A mesh is published from a small machine. Each manifest names all machines, and together they have 50 MB.
# Right: publishing needs memory for a few manifests, and not for all of them: at most 40 MiB.
# Tier: slow
need /usr/bin/time
. "$LIB/nats-server.sh"
server; mkdir -p modules/peers
cat >modules/peers/module.yaml <<EOT
facts:
  peers:
    path: /etc/peers
    template: "{{ range .Machines }}{{ .FQDN }} {{ .Address }} $(printf %05000d 0)\n{{ end }}"
EOT
{ printf 'suffix: mesh.example\nmachines:\n'; for i in $(seq 100); do echo "  n$i: {address: 10.20.0.$i, modules: [peers]}"; done; } >mesh.yaml
ends 0 /usr/bin/time -f %M -o peak ccm mesh publish FLEET
[ "$(grep -c published out.txt)" = 100 ] || fail "not all machines are published"
[ "$(cat peak)" -le 40960 ] || fail "publish takes $(($(cat peak) / 1024)) MiB"
