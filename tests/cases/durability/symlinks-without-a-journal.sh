# A run replaces a symlink and a folder by symlinks, on an ext4 without a journal. Then the power is cut.
# Right: the new symlinks are on the disk.
. "$LIB/ext4.sh"
card -O ^has_journal; ln -s old /srv/current; mkdir /srv/folder; sync -f /srv
# Fill some blocks of inodes, since a flush of the folder also writes the inodes beside its own.
touch /srv/other{1..40}; sync -f /srv
echo '- link: [/srv/current: {target: new}]' | manifest; applies
cut_power card; [ "$(readlink /after/card/srv/current)" = new ] || fail "the symlink is lost"
quietly umount /after/card
echo '- link: [/srv/folder: {target: new, remove_directory: true}]' | manifest; applies
cut_power card; [ "$(readlink /after/card/srv/folder)" = new ] || fail "the symlink in the folder's place is lost"
