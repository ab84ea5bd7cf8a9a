# A source of 70 kB is still locked by git-crypt.
# Right: the check warns, a run is refused, and both name git-crypt.
. "$LIB/locked.sh"
locked keystore 70000
manifest <<<'- file: [/srv/keystore: {ensure: present, source: keystore}]'
ends 0 ccm check m.yaml; has git-crypt
refuses 1 git-crypt
# A copy of the same size hides the source until its turn.
head -c "$(wc -c <keystore)" /dev/zero | tee old >/srv/keystore
refuses 4 git-crypt; cmp old /srv/keystore || fail "the file is replaced"
