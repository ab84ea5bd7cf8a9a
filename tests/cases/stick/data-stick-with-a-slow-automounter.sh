# An automounter comes while ccm-stick looks at an empty stick, and so gets a read-only mount.
# Right: that mount is writable afterwards. One that is meant to be read-only stays so.
. "$LIB/stick.sh"
mkdir -p /srv/sticks/sda '/media/MY DATA' /srv/films
echo 'umount() { sh /case/automounter; command umount "$@"; }' >>/etc/default/ccm-stick
# has_mode FOLDER MODE: checks the mount, and removes it.
has_mode() { [[ $(findmnt -no OPTIONS "$1") == "$2",* ]] || fail "$1 is not $2: $(findmnt -n "$1")"; quietly umount "$1"; }

echo 'mount -t tmpfs -o ro /dev/sda "/media/MY DATA"' >automounter
plug ''; has_mode '/media/MY DATA' rw

echo '/dev/sda /srv/films auto ro,nofail 0 0' >>/etc/fstab
echo 'mount -t tmpfs -o ro /dev/sda /srv/films' >automounter
plug ''; has_mode /srv/films ro

: >automounter; quietly mount -t tmpfs -o ro /dev/sda '/media/MY DATA'
plug ''; has_mode '/media/MY DATA' ro
