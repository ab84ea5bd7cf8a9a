# Disks have data that blkid does not know, or blkid is weak, broken or missing. One was cleared with wipefs.
# Right: data stays byte for byte. Only util-linux can vouch for a cleared disk, and a failed mkfs can be repeated.
need mkfs.ext4 blkid wipefs
manifest <<<'- mount: [/srv/data: {ensure: present, device: /srv/disk, fstype: ext4, options: loop, mkfs: true}]'
blank() { rm -f /srv/disk; truncate -s 16M /srv/disk; }
stays() { local sum; sum=$(cksum </srv/disk); refuses 4 "$1"; [ "$(cksum </srv/disk)" = "$sum" ] || fail "changed: $1"; }
stand_in() { printf '#!/bin/sh\n%s\n' "$2" >"/usr/local/sbin/$1"; chmod +x "/usr/local/sbin/$1"; }
PATH=/usr/local/sbin:$PATH
for offset in 0 $((4 << 20)) $(((16 << 20) - 1)); do
    blank; printf x | dd of=/srv/disk bs=1 seek=$offset conv=notrunc status=none
    stays 'data of an unknown kind'
done
blank; mkfs.ext4 -q /srv/disk; wipefs -aq /srv/disk
stand_in blkid 'exit 0'; stays 'data of an unknown kind'
stand_in blkid 'exit 4'; stays 'blkid exited 4'
rm /usr/local/sbin/blkid
applies; stable

blank; stand_in mkfs.ext4 'echo half | dd of=/srv/disk conv=notrunc; exit 1'; : >/etc/fstab
stays 'exited 1'
[ ! -s /etc/fstab ] || fail "an entry without a file system"
rm /usr/local/sbin/mkfs.ext4
ends 1 ccm apply --confirm-within 10m m.yaml
grep -q 'stays formatted' out.txt || fail "a trial says: $(tail -1 out.txt)"
applies; stable
