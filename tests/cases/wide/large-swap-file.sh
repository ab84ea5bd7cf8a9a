# A card gets a swap file of 2 GiB, one byte more than a 32-bit offset holds. --root keeps the running kernel out of it.
# Right: the file has that size, the second run is stable, and `absent` removes the file.
# Tier: system
need blkid
mkdir -p card/etc; echo 'LABEL=root / ext4 defaults 0 1' >card/etc/fstab
manifest <<<'- swap: [/swapfile: {size: 2G}]'
applies --root card m.yaml; stable --root card m.yaml
[ "$(stat -c %s card/swapfile)" = $((2 << 30)) ] || fail "the size is $(stat -c %s card/swapfile)"
[ "$(blkid -p -o value -s TYPE card/swapfile)" = swap ] || fail "no signature"
manifest <<<'- swap: [/swapfile: {ensure: absent}]'
applies --root card m.yaml
[ ! -e card/swapfile ] || fail "the file stays"
