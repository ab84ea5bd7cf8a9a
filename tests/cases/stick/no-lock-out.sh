# The data partition is full, the settings are broken, or an automounter has the stick. Then the store is read-only.
# Right: a stick can still repair the device, or says why not.
. "$LIB/stick.sh"
bundle 1; is_applied OK 1
cat /dev/zero >/data/filler 2>/dev/null
bundle 2 '- file: [/data/filler: {ensure: absent}]'; is_applied OK 2
[ ! -e /data/filler ] && [ -s $STORE/reserve ] || fail "the partition has: $(ls -R /data)"

cp /etc/default/ccm-stick settings
{ printf '\357\273\277'; cat settings; echo KEY=/etc/choria/ccm/keys/site.pub; echo 'FLAGS="--remount /'; } | sed 's/$/\r/' >/etc/default/ccm-stick
bundle 3; is_applied OK 3

# The kernel refuses a read-only mount of a partition that is mounted for writing.
sed 's/^mount() {/& [ "${4%%,*}" = rw ] || ! is_mounted || return;/' settings >/etc/default/ccm-stick
mkdir -p /media/stick; quietly mount -t tmpfs /dev/sda /media/stick
bundle 4; is_applied OK 4
! grep /media/stick /proc/mounts || fail "the stick is still mounted at the signal"

quietly mount -o remount,ro /data
bundle 5; is_refused 'cannot write to /data/ccm-stick'
