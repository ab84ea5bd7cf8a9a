# The script of an rpm warns, and exits 0. Right: the user sees that line, and no other.
# Tier: slow
. "$LIB/dnf.sh"
. "$LIB/slips.sh"
empty_dnf
rpm_of loader 1 '%description -l de' '%post -p <lua>' 'print("Generating a key")' 'print("grub2: warning: no boot entry was written")'
rpm_of quiet 1
quietly createrepo_c /srv/main
ends 0 ccm ensure package loader; warned 'dnf says: grub2: warning: no boot entry'; lacks 'Generating a key'
ends 0 ccm ensure package quiet; lacks 'dnf says'
