# A machine has its own rules for accounts, and keeps /etc/shadow on another partition.
# Right: a new user is as from useradd, and a removed one leaves no jobs and no ids.
# Evidence: login.defs(5), subuid(5)
need useradd userdel crontab grpck
printf 'UID_MIN\t3000\nGID_MIN 0x1000\nPASS_MAX_DAYS 60\nPASS_MIN_DAYS 2\nPASS_WARN_AGE -1\nHOME_MODE 0750\nSUB_UID_COUNT 1000\nUSERGROUPS_ENAB yes' >/etc/login.defs
echo old:100000:65536 | tee /etc/subuid >/etc/subgid
account() { grep -h ^ann: /etc/{passwd,shadow,group,gshadow,subuid,subgid}; stat -c '%a %u %g' /home/ann; }
useradd -m -p '*' -s /bin/sh ann; account >wanted; userdel -r ann 2>/dev/null
# The useradd of shadow 4.20 ignores PASS_MIN_DAYS. ccm still follows it.
sed -Ei 's/^(ann:\*:[0-9]+):(:60:)/\1:2\2/' wanted
mv /etc/shadow /srv/hashes; ln -s /srv/hashes /etc/shadow
echo '- user: [ann: {}]' | manifest; applies; stable
account | diff wanted - >diff.txt || fail "not as from useradd: $(cat diff.txt)"
[ -L /etc/shadow ] || fail "the symlink is replaced"
echo '@daily true' | crontab -u ann -
echo '- user: [ann: {ensure: absent, remove_home: true}]' | manifest; applies; stable
[ -z "$(account 2>/dev/null)" ] && [ ! -e /var/spool/cron/crontabs/ann ] || fail "something of the user stays"
grpck -r || fail "grpck finds a fault"
