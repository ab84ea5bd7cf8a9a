# SOURCE_DATE_EPOCH is set while an account is made, on the running machine and in an image.
# Right: the running machine gets today's date, and the image that of the variable. Instead of the day 0, which forces a new password, it gets no date.
need busybox
busybox_system disk; (umask 077; echo 'root:*:::::::' >disk/etc/shadow)
manifest <<<'- user: [board: {}]'
today=$(($(date +%s) / 86400))
SOURCE_DATE_EPOCH=1000000000 applies
[ "$(grep ^board: /etc/shadow | cut -d: -f3)" -ge $today ] || fail "an old date: $(grep ^board: /etc/shadow)"
for pair in 0: 315532800:3652 1700000000:19675; do
    manifest <<<"- user: [board: {password: \$6\$salt\$${pair%:*}}]"
    SOURCE_DATE_EPOCH=${pair%:*} applies --root disk m.yaml
    grep -q "^board:[^:]*:${pair#*:}:" disk/etc/shadow || fail "${pair%:*} gives $(grep ^board: disk/etc/shadow)"
done
