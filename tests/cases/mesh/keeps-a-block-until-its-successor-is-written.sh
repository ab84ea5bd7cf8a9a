# A mesh without `retire` renames a module with a block. Later, the machine's own manifest takes the block over.
# Right: the old block serves the whole run, and stays while the new one fails. A block that has left the mesh is not retired.
. "$LIB/retire.sh"
# module NAME CONTENT: a module with a block, whose file must not have a typo.
module() {
    mkdir -p "modules/$1"
    echo "resources: [file: {name: /srv/conf, into: block, alias: $1, content: $2, validate: /case/valid %}]" >"modules/$1/module.yaml"
}
follows() { echo "machines: {gw: {address: 192.0.2.1, modules: [$2], manifest: m.yaml}}" >mesh.yaml; ends "$1" ccm mesh apply --node gw "${@:3}"; }
has() { grep -qx "$1" /srv/conf || fail "the block with $1 is gone"; }
lacks() { if grep -qx "$1" /srv/conf; then fail "the block with $1 stays"; fi; }
printf '#!/bin/sh\n! grep -q typo "$1"\n' >valid; chmod +x valid
mkdir -p modules/reader; echo 'resources: [exec: {name: grep -q old /srv/conf}]' >modules/reader/module.yaml
# An optional role that is missing holds nothing up.
optional="- apply: [/opt/local.yaml: {control: {if: \"fileExists('/opt/local.yaml')\"}}]"
manifest <<<"$optional"

module dhcp old; follows 0 dhcp
module lan typo; follows 4 lan; has old; reports WARN 'a resource for its file has failed'
echo 'resources: [line: {name: x, path: /srv/conf, line: typo, validate: /case/valid %}]' >modules/lan/module.yaml
follows 4 lan; has old
module lan new; follows 0 'reader, lan'; has new; lacks old

# After an undo that is not of the last run, blocks are still retired.
follows 0 'lan, dhcp'; follows 0 lan --undoable; module extra more; follows 0 'lan, extra'
quietly ccm undo --force; has old; follows 0 lan; lacks old; lacks more

manifest <<<'- file: [/srv/conf: {into: block, alias: lan, content: new}]'; follows 0 dhcp
manifest <<<"$optional"; follows 0 dhcp; has new
