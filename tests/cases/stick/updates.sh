# A device with only BusyBox gets a new stick, the same one again, a failing site and one that reboots.
# Right: each new site runs once, a run that has not succeeded is repeated, and the stick gets the result and dpkg's status.
need busybox
. "$LIB/stick.sh"
only_busybox
boot ''
mkdir /srv/sticks/sda; plug ''; calls 0 '' /dev/sdz
[ -z "$(ls /srv/sticks/sda)" ] || fail "a stick without a site is written"

bundle 1; is_applied OK 1; has_text /etc/site 1
has_result OK 'file#/etc/site'
quietly cmp /srv/sticks/sda/results/*.status /var/lib/dpkg/status
has_modes '711 600 600 644' $STORE $STORE/{site.ccm,log} /etc/site
plug 'reading writing OK'; boot ''; has_runs 1

bundle 2 '- exec: [test -e /case/mended: {}]'; is_applied FAILED 2
calls 1 'applying idle'
touch mended; is_applied OK 2; has_runs '1 2 2 2'

bundle 3 "- exec: [{touch /case/rebooted: {reboots: true, unless: test -e /case/rebooted}}]"
is_applied UNFINISHED 3; has_text /etc/site 2
echo 01234567-89ab-cdef-0123-456789abcdef >boot_id; quietly mount --bind boot_id /proc/sys/kernel/random/boot_id
boot 'applying idle'; has_text /etc/site 3
plug 'reading writing OK'; has_result 'OK: version 3 '
