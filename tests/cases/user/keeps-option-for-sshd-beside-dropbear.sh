# Dropbear runs beside sshd. The site limits root's only key to one address, which only sshd understands.
# Right: the change succeeds, since sshd accepts the key.
. "$LIB/dropbear.sh"
server_without_logins; start_dropbear 2223; key=$(public_key key)
manifest <<<"- user: [root: {authorized_keys: ['$key']}]"; applies
manifest <<<"- user: [root: {authorized_keys: ['from=\"127.0.0.1\" $key']}]"; applies
grep -q ^from= ~/.ssh/authorized_keys || fail "the key has no limit"
lets_in root key
