# The real Dropbear, alone or beside sshd, and the last administrator of a site with `retire`.
. "$LIB/retire.sh"
. "$LIB/admins.sh"

# small_server [FLAG...]: as `server_without_logins`, but Dropbear is the only ssh server, as on Buildroot.
small_server() { need ssh ssh-keygen; rm -rf /usr/sbin/sshd /etc/ssh/sshd_config*; no_logins; start_dropbear 2222 "$@"; }
# start_dropbear PORT [FLAG...]: Dropbear runs with a host key, and its settings have these flags.
start_dropbear() {
    need dropbear dropbearkey
    mkdir -p /etc/dropbear; quietly dropbearkey -t ed25519 -f /etc/dropbear/dropbear_ed25519_host_key
    echo "DROPBEAR_ARGS=\"${*:2}\"" >/etc/default/dropbear
    dropbear -E -p "127.0.0.1:$1" "${@:2}" 2>dropbear.log; listens "$1"
}
# takes_password USER PASSWORD [OPTION OF SSH...]: whether the server accepts that password.
takes_password() {
    printf '#!/bin/sh\necho "%s"\n' "$2" >askpass; chmod +x askpass
    SSH_ASKPASS=$PWD/askpass SSH_ASKPASS_REQUIRE=force ssh -o BatchMode=no -o PubkeyAuthentication=no -o NumberOfPasswordPrompts=1 "${@:3}" "$1@box" true 2>ssh.txt
}
# only_ann: the site's only administrator is ann. $bob is a key for her successor.
only_ann() { bob=$(public_key bob); revision <<<"- user: [$(admin ann)]"; applies; lets_in ann; }
# ann_stays: the run must refuse to close the last way in.
ann_stays() { refuses 4 'last way in'; lets_in ann; }
