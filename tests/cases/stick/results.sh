# One stick visits two devices with a placeholder as their serial. Other sticks are write-protected or full.
# Right: each device has its own result, and a stick without room loses only that. A broken signal changes nothing.
. "$LIB/stick.sh"
. "$LIB/dmi.sh"
dmi PC board '../No serial' ''
RESULTS=/srv/sticks/sda/results
bundle 1; is_applied OK 1; plug 'reading writing OK'
[ "$(ls $RESULTS/Noserial-*.txt | wc -l)" = 1 ] || fail "one device writes: $(ls $RESULTS)"
rm -r $STORE; plug 'reading writing OK'
[ "$(ls $RESULTS/*.txt | wc -l)" = 2 ] || fail "two devices write: $(ls $RESULTS)"
# This one is a copy of the second, with another network card.
mkdir -p /sys/class/net/eth0; echo 0 >/sys/class/net/eth0/addr_assign_type; echo 52:54:00:00:00:01 >/sys/class/net/eth0/address
plug 'reading writing OK'
[ "$(ls $RESULTS/*.txt | wc -l)" = 3 ] || fail "three devices write: $(ls $RESULTS)"

bundle 2; touch /srv/sticks/sda/protected
plug 'reading applying reading writing OK'; has_text /etc/site 2
[ ! -e $RESULTS ] || fail "setup: the stick is not protected"

quietly mount -t tmpfs -o size=64k none /srv/sticks/sda
printf 'Package: dpkg\n' >/var/lib/dpkg/status
bundle 3; is_applied OK 3
head -c 1M /dev/zero >>/var/lib/dpkg/status
plug 'reading writing OK'; has_result 'OK: version 3 '
has_text $RESULTS/*.status 'Package: dpkg'
bundle 4; head -c 1M /dev/zero >/srv/sticks/sda/film 2>/dev/null
plug 'reading applying reading writing OK'; has_text /etc/site 4

bundle 5; echo SIGNAL=/missing >>/etc/default/ccm-stick
plug ''; has_result 'OK: version 5 '
