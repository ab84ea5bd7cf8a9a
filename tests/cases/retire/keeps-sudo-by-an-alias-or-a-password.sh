# Through sudo, an administrator moves her rule to an alias. Later she has a password, and drops the rule that needs none.
# Right: both retirements succeed, since sudo still admits her.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; echo 'Defaults !fqdn' >/etc/sudoers.d/group
ann="- user: [$(admin ann)]"
rule() { printf '%s\n' "$ann" "- file: [/etc/sudoers.d/$1: {content: \"$2 ALL=(ALL) NOPASSWD: ALL\\n\", mode: \"0440\"}]" | revision; }
as_ann() { ends 0 runuser -u ann -- sudo -n /usr/local/bin/ccm apply /case/m.yaml; }
rule ann ann; applies
rule team 'User_Alias TEAM = root, ann\nTEAM'; as_ann; gone /etc/sudoers.d/ann
echo ann:only-for-this-test | chpasswd; revision <<<"$ann"; as_ann; gone /etc/sudoers.d/team
ends 0 sudo -l -U ann /bin/true
