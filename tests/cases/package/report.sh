# Installs, upgrades and removes packages, alone and in one transaction.
# Right: the report has the versions that the manager had before and has afterwards.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    report() { applies m.yaml --format report "$@"; }
    pack main app 1; pack main tool 1; index main
    wants 'app: {ensure: present}' 'tool: {ensure: present}'
    report; says "#app +installed $(version 1)$"; says "#tool +installed $(version 1)$"
    pack main app 2; index main
    wants 'app: {ensure: latest, refresh: 1ms}'
    report; says "#app .* $(version 1) -> $(version 2)$"
    wants 'app: {ensure: absent}' 'tool: {ensure: absent}'
    report --noop; says "^would change +package#app +remove $(version 2)$"
    report; says "#app +removed $(version 2)$"; says "#tool +removed $(version 1)$"
}
with apt dnf apk opkg
