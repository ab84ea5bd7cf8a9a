# Removes a package that another one needs, which was installed by hand.
# Right: that is refused, unless the run removes the other one too, even in a later role.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    server='server-with-a-name-that-is-too-long-for-the-first-column-of-a-table'
    pack main client 1; pack main $server 1 Depends client; index main; add $server
    wants 'client: {ensure: absent}' "$server: {ensure: present}"
    refused "would remove $server" --noop; refused "would remove $server"
    wants 'client: {ensure: purged}' "$server: {ensure: absent, control: {if: 'false'}}"
    refused "manually installed $server" --noop; refused "manually installed $server"
    has $server && has client || fail "removed"

    packages "$server: {ensure: absent}" | manifest role.yaml
    { packages 'client: {ensure: absent}'; echo '- apply: [role.yaml: {}]'; } | manifest
    applies m.yaml --noop; says "would also remove $server"
    applies; says "also removed $server"
    wants 'client: {ensure: absent}' "$server: {ensure: present}"; refused 'client is no longer absent'
}
with apt dnf
