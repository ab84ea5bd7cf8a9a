# A run closes a folder, and then writes a readable file into it. A fast commit of ext4, which leaves out folders, follows.
# Right: after a power cut, the file is not in an open folder.
. "$LIB/ext4.sh"
card -O fast_commit; mkdir -m 755 /srv/keys; touch /disks/card/log; sync -f /srv
{ echo "- file: [/srv/keys: {ensure: directory, mode: '0700'}]"; files 2 key /srv/keys/f; } | manifest
killed 2 m.yaml; echo line >>/disks/card/log; sync /disks/card/log; cut_power card
has_files 1 key /after/card/srv/keys/f; has_modes 700 /after/card/srv/keys
