# Two packages are installed and held in one transaction. Later, the package lists are gone.
# Right: the report names both steps, and a dry run does not call `latest` unchanged.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main app 1; pack main tool 1; index main
    wants 'app: {ensure: present, hold: true}' 'tool: {ensure: present, hold: true}'
    applies --format report m.yaml
    [ "$(grep -c 'installed 1-1, held$' out.txt)" = 2 ] || fail "installed and held: $(cat out.txt)"
    pack main app 2; index main; rm -rf /var/lib/apt/lists/*
    wants 'app: {ensure: latest, hold: true}'
    applies --noop --format report m.yaml
    grep -q '^may change.*package lists' out.txt || fail "the report of a dry run: $(cat out.txt)"
    stable --noop m.yaml
    grep -q 'package#app may change' out.txt || fail "the log of a dry run: $(cat out.txt)"
    applies; has app 2 || fail "not upgraded"
    applies --noop --format report m.yaml
    grep -q 'nothing would change' out.txt || fail "with lists: $(cat out.txt)"
}
with apt
