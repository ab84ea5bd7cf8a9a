# A revision drops a file and an administrator, and reboots before its last resource.
# Right: the file goes at once. The login stays until a run reaches the end. What was made before the reboot is the site's own.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
. "$LIB/boots.sh"
server_without_logins; program reboot
revision <<<"- user: [$(admin ann), $(admin bob)]"$'\n'"$(files old)"; applies
revision <<<"- user: [$(admin ann)]"$'\n'"$(board new)"
for _ in 1 2; do ends 8 ccm apply m.yaml; calls reboot 1; gone /srv/{old,later}; lets_in bob; has_sudo bob; done
boot; applies; has_text /srv/later new; keeps_out bob; lacks_sudo bob; lets_in ann
stable; calls reboot 1
revision <<<"- user: [$(admin ann)]"; applies; gone /srv/{config,later}
