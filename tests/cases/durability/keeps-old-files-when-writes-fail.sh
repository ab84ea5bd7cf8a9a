# A worn card fails each write to a new block, while a run replaces 20 files.
# Right: the resources fail, and the old files stay.
. "$LIB/ext4.sh"
mkdir chip; quietly mount -t tmpfs -o size=48M none chip; ln -s chip/card.img card.img
card; files 20 old | manifest; applies; sync -f /srv
# A free block that has held data would still take a write.
quietly fstrim /disks/card; cat /dev/zero >chip/filler 2>/dev/null
files 20 new | manifest; ends 4 ccm apply --detailed-exitcodes m.yaml
has_files 20 old
