# The last login over ssh would be lost: by a key file with only a comment, by a shell that is no program, or together with a later removal.
# Right: the resource fails, and the login still works.
. "$LIB/local-sshd.sh"
server
keeps_login() { manifest; refuses 4 'the last way in'; logs_in || fail "locked out by $(cat m.yaml)"; }
echo '# no keys yet' >keys.pub
keeps_login <<<"- user: [root: {only_keys: true, authorized_keys: [\"{{ file('keys.pub') }}\"]}]"
keeps_login <<<'- user: [root: {shell: /usr/bin}]'
keeps_login <<<'- user: [root: {shell: /etc/passwd}]'
manifest <<<"- user: [ann: {authorized_keys: ['$(cat ~/.ssh/id_ed25519.pub)']}]"; applies
keeps_login <<<'- user: [root: {shell: /bin/no-shell}, ann: {ensure: absent}]'
