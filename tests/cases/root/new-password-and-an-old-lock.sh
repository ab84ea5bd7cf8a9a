# The user sets root's password from a rescue system. The old one was locked with `passwd -l`, or there was none.
# Right: a lock stays, and ccm says so. It is quiet if the password works, or if the lock is wanted.
. "$LIB/disk.sh"
need openssl
disk
# gives OLD START [FLAG]: with a new password, the field OLD gets that start.
gives() {
    echo "root:$1:20000:0:99999:7:::" >disk/etc/shadow
    repairs user root --password "$new" "${@:3}"
    grep -qF "root:$2\$6" disk/etc/shadow || fail "$1 has become $(cat disk/etc/shadow)"
}
old=$(openssl passwd -6 old) new=$(openssl passwd -6 new)
gives "!$old" '!'; warned '`locked: false`'
gives "!$new" '!'; unwarned
gives "!$old" '!' --locked; unwarned
gives '!' ''; unwarned
gives "$old" ''; unwarned
