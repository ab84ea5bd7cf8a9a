# The rule of an administrator without a password needs two files. She drops them, and the file of a colleague.
# Right: only her files are put back. They go once sudo asks for root's password, or when she uses doas.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; echo 'Defaults !fqdn' >/etc/sudoers.d/group
users="- user: [$(admin ann), bob: {}]"
rule() { echo "- file: [/etc/sudoers.d/$1: {content: \"$2\\n\", mode: \"0440\"}]"; }
grant() {
    { echo "$users"; rule 00-alias 'User_Alias OPS = ann'; rule 10-ops 'OPS ALL=(ALL) NOPASSWD: ALL'; rule bob 'bob ALL=(ALL) NOPASSWD: ALL'; } | revision
    applies; revision <<<"$users"
}
as_ann() { ends "$1" runuser -u ann -- sudo -n /usr/local/bin/ccm apply /case/m.yaml; }
grant; as_ann 4; has_sudo ann; lacks_sudo bob
DOAS_USER=ann applies; gone /etc/sudoers.d/10-ops
grant; echo 'Defaults rootpw' >>/etc/sudoers.d/group; as_ann 0; gone /etc/sudoers.d/10-ops
