# An administrator is deleted from the data, and later added again.
# Right: he loses his keys, password and sudo, but keeps his number and files. The return gives him his login back.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins
ann=$(public_key ann); bob=$(public_key bob); own=$(public_key own)
admins() {
    revision <<'END'
- user:
    - "{{ Key }}": {each: "{{ Data.admins }}", groups: [sudo], authorized_keys: ["{{ Item }}"]}
END
    echo "data: {admins: {$1}}" >>m.yaml; applies
}
admins "ann: $ann, bob: $bob"
echo "$own" >>/home/bob/.ssh/authorized_keys; echo notes >/home/bob/notes; usermod -p '$6$salt$hash' bob; number=$(id -u bob)
lets_in bob; lets_in bob own; has_sudo bob

admins "ann: $ann"
keeps_out bob; keeps_out bob own; lacks_sudo bob; lacks_password bob
[ "$(id -u bob)" = "$number" ] || fail "bob's number is free"
has_text /home/bob/notes notes; reports user#bob retired
lets_in ann; has_sudo ann
stable

admins "ann: $ann, bob: $bob"
lets_in bob; has_sudo bob
