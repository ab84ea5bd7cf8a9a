# Late in an initramfs, /dev, /run, /sys and /proc have been moved into the new root, and /dev is a link to there.
# Right: the run works, commands have devices, and the moved mounts are as before.
# Evidence: Debian's udev, /usr/share/initramfs-tools/scripts/init-bottom/udev
need busybox
busybox_system disk
mkdir disk/{dev,proc,run,sys}
manifest <<<'- exec: [{mark: {provider: shell, command: "test -c /dev/null -a -d /proc/self -a -d /sys/kernel && echo >/etc/mark"}}]'
echo kept >/run/state
# shellcheck disable=SC2114 # This is the empty mount point in a copy of the machine.
mount -n --move /dev disk/dev && rm -rf /dev && ln -s "$PWD/disk/dev" /dev || fail "cannot move /dev"
for point in "" run sys proc; do
    [ -z "$point" ] || mount -n --move /$point disk/$point || fail "cannot move /$point"
    before=$(cat /proc/self/mounts disk/proc/self/mounts 2>/dev/null)
    applies --root disk m.yaml
    rm disk/etc/mark || fail "the command did not run"
    [ "$(cat /proc/self/mounts disk/proc/self/mounts 2>/dev/null)" = "$before" ] || fail "the mounts were changed"
done
[ -e disk/run/state ] && ! compgen -G 'disk/run/*ccm*' || fail "/run was changed"
