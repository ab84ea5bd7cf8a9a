# The root is an overlay whose upper layer is RAM, as with overlayroot. A trial changes a file on the real /boot.
# Right: the trial is refused, as for any state in RAM. A power cut would lose the journal and keep the change.
mkdir /ram; mount -t tmpfs none /ram
for top in /etc /var/lib; do
    mkdir -p /ram$top/{upper,work}
    mount -t overlay -o lowerdir=$top,upperdir=/ram$top/upper,workdir=/ram$top/work overlay $top || { echo "needs overlayfs"; exit 77; }
done
echo old >/boot/config.txt
manifest <<<'- file: [/boot/config.txt: {ensure: present, content: new}]'
refuses 1 'a reboot would not undo' --confirm-within 10m m.yaml
grep -q old /boot/config.txt || fail "the file has changed"

# With the state on a disk, the boot hook would still be lost.
umount /var/lib
refuses 1 '/etc is in RAM' --confirm-within 10m m.yaml

# A program in the lower layer survives a reboot, unless it was changed.
umount /etc; mkdir /ram/{upper,work}
mount -t overlay -o lowerdir=/usr/local,upperdir=/ram/upper,workdir=/ram/work overlay /usr/local
applies --confirm-within 10m m.yaml
ends 0 ccm undo
touch /usr/local/bin/ccm
refuses 1 'bin/ccm is in RAM' --confirm-within 10m m.yaml
