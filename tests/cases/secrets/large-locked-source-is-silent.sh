# A source of 70 kB is still locked by git-crypt.
# Right: the check and a run warn, and name git-crypt. A strict run is refused.
. "$LIB/locked.sh"
locked keystore 70000
manifest <<<'- file: [/srv/keystore: {ensure: present, source: keystore}]'
warning git-crypt
rm /srv/keystore; echo '  strict: true' >>m.yaml; refuses 1 git-crypt
