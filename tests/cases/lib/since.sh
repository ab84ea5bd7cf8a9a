# compares [FLAGS]: checks new/m.yaml against old/m.yaml, which must end with 0. The JSON is in out.json, and the warnings are in err.txt.
need jq
mkdir -p old new
compares() { ccm check --json --since old/m.yaml "$@" new/m.yaml >out.json 2>err.txt || fail "exit $?: $(jq -c .mistakes out.json)"; }
# has_dropped RESOURCE...: the last comparison has reported exactly these resources.
has_dropped() {
    local got; got=$(jq -r '.dropped // [{resource: "no list"}] | map(.resource) | join(" ")' out.json)
    [ "$got" = "$*" ] || fail "dropped is '$got', not '$*', for: $(tail -n +3 old/m.yaml | cut -c1-150) and: $(tail -n +3 new/m.yaml | cut -c1-150)"
}
# drops OLD NEW RESOURCE...: a change from one list of resources, in YAML's flow style, to another reports exactly these resources.
drops() {
    printf 'ccm:\n  resources:\n    [%s]\n' "$1" >old/m.yaml
    printf 'ccm:\n  resources:\n    [%s]\n' "${2:-exec: {name: /bin/true\}}" >new/m.yaml
    compares; has_dropped "${@:3}"
}
# says TEXT: the last comparison has a warning with this text.
says() { grep -qF -- "$1" err.txt || fail "no '$1' in: $(cat err.txt)"; }
