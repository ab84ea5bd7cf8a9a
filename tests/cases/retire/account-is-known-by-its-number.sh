# An account is closed, returns and is dropped again. Then somebody makes another account with its name.
# Right: the site's account is closed each time, also after the site has changed its uid. The other one stays as it is.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; ann=$(admin ann)
has_bob() { revision <<<"- user: [$ann, bob: {password: '\$6\$a\$b', groups: [sudo]${1:+, $1}}]"; applies; }
lacks_bob() { revision <<<"- user: [$ann]"; applies; }
stays() { reports 'user#bob' "$1"; has_sudo bob; getent shadow bob | grep -qF '$6$' || fail "bob has lost his password"; }
remake() { userdel -r bob 2>/dev/null; useradd -m -u "$1" -G sudo -p '$6$c$d' bob; }

has_bob; lacks_bob; lacks_password bob
has_bob; has_bob 'uid: 3000'; lacks_bob; lacks_password bob; lacks_sudo bob
applies; grep -q bob out.txt && fail "a closed account is still reported"

has_bob; remake 4000; has_bob; lacks_bob; stays 'another uid'
userdel -r bob 2>/dev/null; has_bob; lacks_bob
remake 5000; has_bob; lacks_bob; stays 'has not created it'
