# SOURCE_DATE_EPOCH is set while an account is made, on the running machine and in an image.
# Right: the running machine gets today's date. The image does not get the day 0, which forces a new password.
need busybox
busybox_system disk; (umask 077; echo 'root:*:::::::' >disk/etc/shadow)
manifest <<<'- user: [board: {}]'
today=$(($(date +%s) / 86400))
SOURCE_DATE_EPOCH=1000000000 applies
[ "$(grep ^board: /etc/shadow | cut -d: -f3)" -ge $today ] || fail "an old date: $(grep ^board: /etc/shadow)"
SOURCE_DATE_EPOCH=0 applies --root disk m.yaml
entry=$(grep ^board: disk/etc/shadow) || fail "the image lacks the account"
[ "$(cut -d: -f3 <<<"$entry")" != 0 ] || fail "the password has expired"
