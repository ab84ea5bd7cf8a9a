# A dropped key is also in a block that nobody names, after a lone begin mark, and in a second `AuthorizedKeysFile`.
# Right: it opens nothing. A closed account loses the keys of its second file too, but not those of a file for all.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; ann=$(public_key ann); old=$(public_key old); mkdir /etc/ssh/keys
echo 'AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/keys/%u /etc/ssh/for_all' >>/etc/ssh/sshd_config
kill -HUP "$(cat /run/sshd.pid)"; sleep 0.5; listens 2222
manifest <<<"- file: [/root/.ssh/authorized_keys: {into: block, content: $old}]"; applies
revision <<<"- user: [root: {authorized_keys: [$ann, $old]}, $(admin bob)]"; applies
printf '%s\n' '# BEGIN ccm lone' "$old" >/etc/ssh/keys/root; public_key second >/etc/ssh/keys/bob; public_key all >/etc/ssh/for_all
lets_in bob second
revision <<<"- user: [root: {authorized_keys: [$ann]}]"; applies; reports 'keys of bob stay in /etc/ssh/for_all'
keeps_out root old; keeps_out bob; keeps_out bob second; lets_in root ann; lets_in root all
