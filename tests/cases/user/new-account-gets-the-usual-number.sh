# Accounts are removed, and others are added.
# Right: a new account gets the usual number, on which files outside of /home depend.
need setpriv pgrep
apply_users() { echo "- user: [$1]" | manifest; applies; }
apply_users '{first: {}}'; number=$(id -u first)
has_number() { [ "$(id -u "$1")" = "$number" ] || fail "$1 has $(id -u "$1"), not $number: $2"; }

apply_users '{first: {ensure: absent, remove_home: true}}, {admin: {}}'
has_number admin "it replaces an account that leaves nothing behind"

install -d -o admin /home/shared
apply_users '{admin: {ensure: absent}}'; apply_users '{admin: {}}'
has_number admin "it returns to its home, and owns another entry of /home"

apply_users '{admin: {ensure: absent, remove_home: true}}'; rmdir /home/shared
setpriv --reuid "$number" --regid "$number" --clear-groups sleep infinity &
within 60 pgrep -u "$number" >/dev/null || fail "setup: no process"
apply_users '{media: {}}'
has_number media "a process, as of a container, has that number without an account"
