# A record has a route without dots, and a template prints whole entries.
# Right: each entry has its name, its full name and its address. An address is not the name of a route, and a machine's name has no dots.
record() { printf '%s\n' 'machines:' "  $1: {address: 10.20.0.2, account: admin, modules: [network, list]}" "routes: {$2: $1}" >mesh.yaml; }
mkdir -p modules/list && echo 'facts: {all: {path: /etc/list, template: "{{ .Names }}"}}' >modules/list/module.yaml
record nas files; ends 0 ccm mesh check
ends 0 ccm mesh render nas network/node-names; has_text out.txt $'10.20.0.2 nas.internal nas\n10.20.0.2 files.internal files'
ends 0 ccm mesh render nas list/all; has_text out.txt '[{nas nas.internal 10.20.0.2} {files files.internal 10.20.0.2}]'
for route in 10.20.0.9 nas.internal git..example.org; do record nas $route; ends 1 ccm mesh check; done
record nas.example.org files; ends 1 ccm mesh check
