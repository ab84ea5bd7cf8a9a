# Each machine has its own facts, such as `role` or `board`. The site is checked on a laptop that lacks them, but has similar built-in ones.
# Right: they are left to the target. A built-in fact in the wrong place, or with a typo, still fails the check.
. "$LIB/dmi.sh"
. "$LIB/slips.sh"
dmi 'Laptop 13' board 123 456
# checks CODE FACT [FLAG...]: reads the fact in a level, and in a resource.
checks() {
    manifest <<<"- file: [/srv/a: {content: '{{ Facts.$2 }}'}]"; ends "$1" ccm check m.yaml "${@:3}"; mv out.txt printed.txt
    manifest <<<'- file: [/srv/a: {content: "{{ Data.workers }}"}]'
    printf '%s\n' 'data: {workers: 2}' "hierarchy: {order: [\"by:{{ lookup('facts.$2') }}\"]}" 'overrides: {"by:db": {workers: 8}}' >>m.yaml
    ends "$1" ccm check m.yaml "${@:3}"
}
echo 'machines: {db1: {manifest: m.yaml}}' >mesh.yaml
for fact in role name version system env board model serial device.model hardware.board site.name; do
    checks 0 $fact; lacks 'did you mean'; ends 0 ccm mesh check
done
suggests() { checks 1 "$1" "${@:3}"; has "did you mean facts.$2"; grep -qF "$2" printed.txt || fail "no hint for $1: $(cat printed.txt)"; }
suggests hostname host.info.hostname
suggests host.info.hostnme host.info.hostname
suggests platformFamily host.info.platformFamily
suggests family host.info.platformFamily
suggests host.model host.board.model
ccm facts >board.json; suggests host.board.modle host.board.model --facts board.json
