# Installs one package without what it recommends, and its neighbours as usual.
# Right: each gets its own setting, and a recommended package that must be absent is absent.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    for name in lean full mixed; do pack main $name-docs 1; pack main $name 1 Recommends $name-docs; done; index main
    wants 'lean: {ensure: present, recommends: false}' 'full: {ensure: present}'
    converges; has full-docs && ! has lean-docs || fail "wrong recommended packages"
    wants 'mixed-docs: {ensure: absent}' 'mixed: {ensure: present}'
    converges; has mixed && ! has mixed-docs || fail "the absent package has come along"
}
with apt dnf
