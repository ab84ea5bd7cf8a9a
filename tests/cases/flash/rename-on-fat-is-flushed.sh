# A run changes FAT, and the user pulls the plug when it has ended.
# Right: the first flush after a rename is that of the file. Its entry would otherwise lead to freed clusters. Other disks need no such flush.
. "$LIB/flash.sh"
need strace
imitate fat /boot/firmware
echo 'root=/dev/mmcblk0p2 rootwait' >/boot/firmware/cmdline.txt
manifest <<'END'
- file:
    - /boot/firmware/cmdline.txt: {ensure: present, into: words, values: {panic: 10}}
    - /boot/firmware/overlays: {ensure: directory}
    - /srv/plain: {ensure: present, content: new}
END
ends 0 strace -f -y -o calls -e trace=/^rename,fsync ccm apply m.yaml
flushes() { grep -A1 "rename.*\"$1\".*= 0" calls | grep -q "fsync([0-9]*<$2>" || fail "$2 is not flushed after the rename to $1"; }
flushes cmdline.txt /boot/firmware/cmdline.txt
flushes overlays /boot/firmware/overlays
flushes plain /srv
has_text /boot/firmware/cmdline.txt 'root=/dev/mmcblk0p2 rootwait panic=10'
