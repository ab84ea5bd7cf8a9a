# Trials add lines to an fstab that already names a missing device.
# Right: only a new line that a boot would wait for fails the trial. Other lines get a warning, unless something reads them.
# Tier: slow
need systemctl blkid
echo 'LABEL=gone /old ext4 defaults 0 2' | tee old >/etc/fstab
for resource in 'line: [/etc/fstab: {line: /dev/sdz9 /data ext4}]' 'exec: [sed -i s/gone/typo/ /etc/fstab: {}]'; do
    manifest <<<"- $resource"
    refuses 4 nofail --confirm-within 10m --allow-irreversible m.yaml
    cmp old /etc/fstab || fail "the line stays: $resource"
done
warnings() {
    printf -- '- %s\n' "${@:2}" | manifest; applies --confirm-within 10m m.yaml
    [ "$(grep -c 'fstab changes, but nothing' out.txt)" = "$1" ] || fail "not $1 for ${*:2}"
    ends 0 ccm undo
}
line='line: [/etc/fstab: {line: /dev/sdz9 /data ext4 noauto}]'
warnings 1 "$line"
warnings 1 'exec: [sed -i s/defaults/ro/ /etc/fstab: {undo: "true"}]'
warnings 0 "$line" 'exec: [mount -a -t nfs: {undo: "true"}]'
warnings 1 "$line" 'exec: [echo mount -a: {undo: "true"}]'
warnings 0 'mount: [/mnt: {device: tmpfs, fstype: tmpfs}]'
warnings 0 'file: [/etc/fstab: {ensure: present, mode: "0640"}]'
