# The manifest of a server makes a swap file and runs `swapon`. The user applies it to a card with --root.
# Right: the running kernel refuses, as it does for `modprobe`. Else it swaps to the card, which stays in use after `umount`.
# Swap has no namespace, so this file is not valid swap space: "Invalid argument" would show that the kernel has tried it.
need busybox
busybox_system disk
head -c 65536 /dev/zero >disk/swapfile && chmod 600 disk/swapfile
for command in 'swapon /swapfile' 'swapoff /swapfile'; do
    manifest <<<"- exec: [$command: {}]"
    refuses 4 'not permitted' --root disk m.yaml
done
# Boot loaders and the scripts of packages need the same capability for other things.
mkdir disk/mnt
manifest <<<'- exec: [mount -t tmpfs none /mnt: {}]'
applies --root disk m.yaml

# `debootstrap --foreign` can leave this link.
ln -s /proc disk/proc
refuses 1 'replace it with an empty directory' --root disk m.yaml
