# Right: one of two sources of dnf 5 is gone, and may be skipped. The upgrade of all packages succeeds.
# Tier: system
. "$LIB/dnf5.sh"
check() {
    pack main base 1; index main; as_dnf5
    echo -e "$(source_line more)" >"$(source_file more)"; echo skip_if_unavailable=1 >>/etc/dnf/dnf.conf
    wants '"*": {ensure: latest, refresh: 1s}'; stable
}
with dnf
