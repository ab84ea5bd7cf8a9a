# Removes a package that another one needs.
# Right: that is refused while the manifest wants the other one. Otherwise the output names it.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    server='server-with-a-name-that-is-too-long-for-the-first-column-of-a-table'
    pack main client 1; pack main $server 1 Depends client; index main; add $server
    wants 'client: {ensure: absent}' "$server: {ensure: present}"
    refused "would remove $server" --noop; refused "would remove $server"; has $server || fail "removed"
    wants 'client: {ensure: absent}' "$server: {ensure: present, control: {if: 'false'}}"
    applies m.yaml --noop; says "would also remove $server"
    applies; says "also removed $server"
    wants 'client: {ensure: absent}' "$server: {ensure: present}"; refused 'client is no longer absent'
}
with apt dnf
