# Adds a local user. A user of a directory service has the next number.
# Right: the new user gets another number, as with useradd, and cannot read the other's home.
# Tier: slow
. "$LIB/directory-service.sh"
useradd -u 3000 -U last; directory_account 3001
manifest <<<'- user: [app: {}]'
applies; id app >/dev/null 2>&1 || fail "no user"
exits 2 su app -c 'ls /net/member' >/dev/null 2>&1 || fail "app has the number $(id -u app), and reads the private home of member"
[ "$(id -g app)" != 3001 ] || fail "app has the group of member"
# Nor does a new group get that number, or a user whose home the other account owns.
userdel app; install -d -o member -g team /home/heir
manifest <<<$'- group: [media: {}]\n- user: [heir: {}]'
applies; stable; has_text <(grep -c :3001: /etc/passwd /etc/group) $'/etc/passwd:0\n/etc/group:0'
