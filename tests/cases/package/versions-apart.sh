# Moves two packages that need the same version, from different places in the manifest.
# Right: each move takes one run. `latest` of one does not move the other from its version.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    for number in 1 2; do pack main common $number; pack main server $number Depends common $number; done; index main
    pair() { { packages "$1: {ensure: $(version "$3")}"; echo '- exec: {name: "true", creates: /}'; packages "$2: {ensure: $(version "$3")}"; } | manifest; }
    pair server common 1; converges
    pair common server 2; converges
    pair common server 1; converges
    wants "common: {ensure: $(version 1)}" 'server: {ensure: latest}'
    refused 'server failed'; has common 1 || fail "a package has left its version"
    wants "common: {ensure: $(version 1)}" 'tool: {ensure: present}'
    pack main tool 1 Depends common; index main; applies
}
with apt dnf apk
