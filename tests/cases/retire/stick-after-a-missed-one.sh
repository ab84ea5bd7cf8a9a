# A device with only BusyBox gets version 1 from a stick, misses version 2, and gets version 3, which has no `absent`.
# Right: what version 1 made is gone, and the result on the stick says so. Another stick brings it back.
# Tier: slow
need busybox
. "$LIB/retire.sh"
. "$LIB/stick.sh"
only_busybox; mkdir /srv/sticks/sda
# release VERSION NAME...: the stick has a bundle that writes these files.
release() {
    TO=site/manifest.yaml revision <<<"$(files "${@:2}")"; empty_stick
    quietly ccm bundle create site -o /srv/sticks/sda/site.ccm --key site.key --name site --counter "$1"
}
release 1 kept first; is_applied OK 1; there /srv/{kept,first}
release 2 kept second
release 3 kept third; is_applied OK 3; gone /srv/{first,second}; there /srv/{kept,third}
has_result OK 'file#/srv/first'; has_result OK retired
release 4 kept first; is_applied OK 4; gone /srv/third; there /srv/{kept,first}
