# One password starts with a dollar, and one is the default of a variable.
# Right: only secrets.yaml has them.
. "$LIB/capture.sh"
put /srv/app/hostapd.conf 644 'wpa_passphrase=$hushOne'
put /srv/app/compose.yaml 644 'DB_PASSWORD: ${DB_PASSWORD:-hush-two}'
captures /srv/app
[ "$(grep -rl hush site)" = site/secrets.yaml ] || fail "a password is in a copy"
stable site
