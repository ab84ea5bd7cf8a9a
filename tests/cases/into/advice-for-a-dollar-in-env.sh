# Sets a password with a dollar in the .env of Compose.
# Right: the warning advises single quotes. With them it ends, and a shell reads the whole password.
. "$LIB/slips.sh"
sets() { manifest <<<"- file: [/srv/.env: {ensure: present, into: ini, values: {PASSWORD: \"$1\"}}]"; }
echo PASSWORD= >/srv/.env
sets 'pa$word'; warns 'single quotes'
sets "'pa\$word'"; silent
[ "$(sh -c '. /srv/.env; echo "$PASSWORD"')" = 'pa$word' ] || fail "cut: $(cat /srv/.env)"
