# Replaces a package by one that conflicts with it, then wants both.
# Right: the first takes one run; the second fails and removes nothing.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main small 1 Conflicts full; pack main full 1 Conflicts small; pack main tool 1; index main; add small
    wants 'small: {ensure: absent}' 'full: {ensure: present}' 'tool: {ensure: present}'; converges
    ! grep -q 'changed.*runtime=0s' out.txt || [ "$manager" != apt ] || fail "a change has no run time"
    wants 'small: {ensure: present}' 'full: {ensure: present}'
    refused 'small failed'; has full || fail "a wanted package was removed"
}
with apt dnf apk opkg
