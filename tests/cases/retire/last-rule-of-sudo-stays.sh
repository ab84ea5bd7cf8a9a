# The only administrator has a key and no password. Through sudo, she applies a revision without her sudoers file and that of a colleague.
# Right: only the retirement of her file fails. Debian's own rule for the group needs a password, so it does not count.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; echo 'Defaults !fqdn' >/etc/sudoers.d/group
users="- user: [$(admin ann), bob: {}]"
rule() { echo "- file: [/etc/sudoers.d/$1: {content: \"$1 ALL=(ALL) NOPASSWD: ALL\\n\", mode: \"0440\"}]"; }
{ echo "$users"; rule ann; rule bob; } | revision; applies
revision <<<"$users"
for _ in 1 2; do
    ends 4 runuser -u ann -- sudo -n /usr/local/bin/ccm apply /case/m.yaml; reports 'refusing to take sudo from ann'
    has_sudo ann; lacks_sudo bob; has_modes 440 /etc/sudoers.d/ann
done
applies; lacks_sudo ann
