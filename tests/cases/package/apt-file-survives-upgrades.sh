# Files differ from the mirror's builds in their dependencies, so apt takes those builds for upgrades.
# Right: neither another installation nor an upgrade of all packages replaces them. `latest` still takes a newer version.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    for name in exact any newest; do build main $name 1; build site $name 1 Conflicts nothing; done
    build main tool 1; use_mirror; plug
    files=("$(from_file exact 'ensure: 1-1')" "$(from_file any)" "$(from_file newest 'ensure: latest')")
    wants "${files[@]}"; applies
    wants "${files[@]}" 'tool: {ensure: present}'; applies; come_from site exact any newest
    wants "${files[@]}" '"*": {ensure: latest}'; stable; come_from site exact any newest
    unplug; build main newest 2; build main any 2; rm /var/lib/apt/lists/*Packages*; plug
    converges; has_text /opt/newest 'main 2'; come_from site exact any
}
with apt
