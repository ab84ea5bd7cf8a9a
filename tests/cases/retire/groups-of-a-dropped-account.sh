# Two accounts leave a site: its own, whose primary group is sudo, and one of the system, which it has only added to that group.
# Right: both lose sudo, which their jobs could still use. The system's account keeps its primary group, and gets one warning.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; ann=$(admin ann); gid=$(id -g mail)
revision <<<"- user: [$ann, bob: {group: sudo}, mail: {groups: [sudo]}]"; applies; has_sudo bob; has_sudo mail
revision <<<"- user: [$ann]"; applies; lacks_sudo bob; lacks_sudo mail; reports user#mail stays
[ "$(id -g mail)" = "$gid" ] || fail "mail has lost its primary group"
stable; grep -q mail out.txt && fail "the warning is repeated"
revision <<<"- user: [$ann, bob: {group: sudo}]"; applies; has_sudo bob
