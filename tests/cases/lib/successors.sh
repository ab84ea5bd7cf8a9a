# Lets the real server judge many accounts, each as the only one beside the administrator whom a site retires.
. "$LIB/dropbear.sh"

# Each account has a shell, a password, a key and the options of that key. A dash is none.
ACCOUNTS='
/bin/sh           -       ed25519  -
/bin/sh           -       rsa      -
/bin/sh           -       ecdsa    -
/bin/sh           -       ed25519  from="127.0.0.1"
/bin/sh           -       ed25519  no-pty,no-port-forwarding
/bin/sh           -       ed25519  no-user-rc
/bin/sh           -       ed25519  command="false"
/bin/sh           -       writable -
/bin/bash         -       ed25519  -
/bin/missing      -       ed25519  -
/etc/passwd       -       ed25519  -
/usr/sbin/nologin -       ed25519  -
/bin/sh           expired ed25519  -
/bin/sh           -       -        -
/bin/sh           secret  -        -
/bin/bash         secret  -        -
/bin/missing      secret  -        -
/bin/sh           locked  -        -
/bin/sh           empty   -        -'

# add_successor SHELL PASSWORD KEY OPTIONS: makes the account bob without ccm. The private key is in the file `key`.
add_successor() {
    quietly useradd -m -p '*' -s "$1" bob
    case $2 in
        secret) echo bob:secret | chpasswd ;;
        locked) echo bob:secret | chpasswd; passwd -lq bob ;;
        empty) passwd -dq bob ;;
        expired) usermod -e 2001-01-01 bob ;;
    esac
    local kind=${3/writable/ed25519}; rm -f key key.pub
    [ "$kind" != - ] || return 0
    [ -e "$kind" ] || ssh-keygen -q -t "$kind" -N '' -f "$kind"
    cp "$kind" key; install -d -o bob -m 700 /home/bob/.ssh
    echo "${4#-} $(cat "$kind.pub")" | sed 's/^ //' >/home/bob/.ssh/authorized_keys; chown bob /home/bob/.ssh/authorized_keys
    [ "$3" != writable ] || chmod 666 /home/bob/.ssh/authorized_keys
}
# is_admitted PASSWORD: whether the server gives bob a shell.
is_admitted() {
    case $1 in
        secret | locked) takes_password bob secret ;;
        empty) takes_password bob '' ;;
        *) ssh -i key bob@box true >ssh.txt 2>&1 ;;
    esac </dev/null
}
# judges_as_the_server: ccm must retire ann exactly when the server admits her successor. An expired account never counts,
# although some versions of Dropbear admit it.
judges_as_the_server() {
    local shell password key options expected wrong='' admitted=0
    echo /bin/sh >/etc/shells; bob=$(public_key ann)
    revision <<<"- user: [ann: {shell: /bin/sh, authorized_keys: [$bob]}]"; applies; lets_in ann; revision_with
    while read -r shell password key options; do
        [ -n "$shell" ] || continue
        add_successor "$shell" "$password" "$key" "$options"
        if [ "$password" != expired ] && is_admitted "$password"; then expected=0 admitted=$((admitted + 1)); else expected=4; fi
        exits $expected ccm apply --noop m.yaml >out.txt 2>&1 || wrong+="[$shell $password $key $options: not $expected] "
        userdel -rf bob 2>/dev/null
    done <<<"$ACCOUNTS"
    [ -z "$wrong" ] || fail "$wrong"
    [ $admitted -ge 4 ] || fail "setup: the server admits only $admitted accounts"
}
