# An administrator is replaced by one with the same uid, or the same home. The new account fails because of the old one.
# Right: the old one still works, other logins wait, and the error names the remedy.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; carl=$(admin carl); own=$(public_key own)
# replaces OLD NEW SHARED REMEDY: both accounts have the property SHARED.
replaces() {
    local old new; old="$1: {$3, groups: [sudo], authorized_keys: [$(public_key "$1")]}"; new="groups: [sudo], authorized_keys: [$(public_key "$2")]"
    echo "$own" >~/.ssh/authorized_keys
    revision <<<"- user: [$old, $carl]"; applies
    revision <<<"- user: [$2: {$3, $new}]"
    refuses 4 "\`$1: {ensure: absent}\` before $2"; lets_in "$1"; has_sudo "$1"; lets_in carl; reports user#carl stays

    revision <<<"- user: [$1: {ensure: absent}, $2: {$3, $new${4:+, only_keys: true, uid: $(id -u "$1")}}]"
    applies; lets_in "$2"; keeps_out "$2" "$1"; keeps_out carl
    userdel "$2"
}
replaces ann bea 'uid: 1500'
replaces dan eve 'home: /home/dan' uid
