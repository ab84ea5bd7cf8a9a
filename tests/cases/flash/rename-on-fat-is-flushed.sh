# A run changes FAT, and the user pulls the plug when it has ended.
# Right: a rename is followed by a flush of the file, which writes its entry. Other disks need no such flush.
# If a file is replaced, the directory comes first, so that the temporary entry is gone by then.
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
# flushes NAME NUMBER PATH: the call with this number after the rename to NAME must flush PATH.
flushes() { grep -A"$2" "rename.*\"$1\".*= 0" calls | tail -n 1 | grep -q "fsync([0-9]*<$3>" || fail "$3 is not flushed after the rename to $1"; }
flushes cmdline.txt 1 /boot/firmware
flushes cmdline.txt 2 /boot/firmware/cmdline.txt
flushes overlays 1 /boot/firmware/overlays
flushes plain 1 /srv
has_text /boot/firmware/cmdline.txt 'root=/dev/mmcblk0p2 rootwait panic=10'
