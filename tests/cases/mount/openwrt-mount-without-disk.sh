# OpenWrt mounts a disk and a tmpfs at boot. Its `block` knows only disks, and no option of mount(8).
# Right: the disk is in /etc/config/fstab, rc.local mounts the rest, and `absent` takes both away.
# Evidence: fstools, block.c
need busybox
rm -f /etc/os-release /etc/timezone; echo "DISTRIB_ID='Vendor'" >/etc/openwrt_release; mkdir -p /etc/config
install /bin/true /sbin/block; printf '# mine\nexit 0\n' | tee before >/etc/rc.local
manifest <<'M'
- mount:
    - "/srv/it's $here": {ensure: present, device: none, fstype: tmpfs}
    - /opt/a/b: {ensure: present, device: none, fstype: tmpfs}
    - /opt/a: {ensure: present, device: none, fstype: tmpfs}
    - /srv/usb: {ensure: present, device: UUID=12-ab, options: "defaults,nofail,noatime"}
M
applies; stable
grep -q "uuid '12-ab'" /etc/config/fstab && grep -q "options 'noatime'" /etc/config/fstab || fail "$(cat /etc/config/fstab)"
busybox sh /etc/rc.local; mountpoint -q "/srv/it's \$here" || fail "not mounted at boot"
mountpoint -q /opt/a/b || fail "a mount hides the one below it"
echo '- mount: [/srv/usb: {ensure: present, device: UUID=34}]' | manifest other.yaml
applies other.yaml; grep -q "uuid '34'" /etc/config/fstab && grep -q "options 'noatime'" /etc/config/fstab || fail "the options are dropped"
sed -i s/present/absent/ m.yaml
applies; stable
cmp before /etc/rc.local && ! grep -q usb /etc/config/fstab || fail "still mounted at boot"
