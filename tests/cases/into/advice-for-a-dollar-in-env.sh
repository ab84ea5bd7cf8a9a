# Sets a password with a dollar in the .env of Compose.
# Right: the warning advises single quotes. With them it ends, and a shell reads the whole password.
. "$LIB/slips.sh"
sets() { manifest <<<"- file: [/srv/.env: {ensure: present, into: ini, values: {PASSWORD: \"$1\"}}]"; }
echo PASSWORD= >/srv/.env
sets 'pa$word'; warns 'single quotes'
sets "'pa\$word'"; silent
[ "$(sh -c '. /srv/.env; echo "$PASSWORD"')" = 'pa$word' ] || fail "cut: $(cat /srv/.env)"

# The advised quotes cannot hold a value with an apostrophe.
manifest <<<"- file: [/srv/other.env: {ensure: present, into: ini, values: {PASS: \"'it's'\"}}]"
echo '  strict: true' >>m.yaml; refuses 0 'ends its single quotes early'
