# A trial with --remount on Yocto's read-only root, and then a power cut. /var/lib is an overlay whose changes are in RAM.
# Right: the next boot restores the file, as it does if /var is a tmpfs.
need systemctl unshare
boot() {
    unshare --pid --fork --mount-proc sh -ec "mount -t tmpfs -o mode=755 none /run; mount -t tmpfs none /tmp
        mount -t tmpfs none /var/volatile; mkdir /var/volatile/lib /var/volatile/work
        mount -t overlay -o lowerdir=/var/lib,upperdir=/var/volatile/lib,workdir=/var/volatile/work overlay /var/lib
        mount -o remount,bind,ro /; $1"
}
mkdir /var/volatile; echo old >/etc/gate.conf
manifest <<<'- file: [/etc/gate.conf: {ensure: present, content: new}]'
ends 0 boot 'ccm apply --remount / --confirm-within 10m m.yaml'
has_text /etc/gate.conf new
ends 0 boot "$(sed -n 's/^ExecStart=-\?//p' /etc/systemd/system/ccm-undo.service)"
has_text /etc/gate.conf old
