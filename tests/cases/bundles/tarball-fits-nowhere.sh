# A user applies a tarball that is larger than each writable file system or than the memory, also with --root.
# Right: an error names the places and what to do. Nothing is changed, and nothing stays behind.
# Tier: slow
. "$LIB/packing.sh"
need busybox
mkdir site; yes | head -c 6M >site/large
manifest site/manifest.yaml <<<'- file: [/large: {ensure: present, source: large}]'
tar cf site.tar site; tar czf site.tgz site

busybox_system board; cp site.t* board/; mkdir -p board/{tmp,var/tmp,proc}
cp "$(command -v ccm)" board/bin/; "$LIB/copy-libraries.sh" board/bin/ccm board
quietly mount -o bind,ro board board; quietly mount -t proc proc board/proc
ram_disk board/tmp size=2m; ram_disk board/var/tmp size=2m
for name in site.tar site.tgz; do
    ends 1 chroot board ccm apply $name
    grep -q '/tmp, /var/tmp: none has room.*set TMPDIR.*or unpack it, and apply the folder' out.txt || fail "$(cat out.txt)"
    [ -z "$(find board/tmp board/var/tmp -mindepth 1)" ] || fail "files stay behind"
done

# ramfs has no limit of its own, so only the memory counts.
quietly mount -t ramfs none board/tmp; available_memory 4096 board
ends 1 chroot board ccm apply site.tgz; grep -q 'none has room' out.txt || fail "$(cat out.txt)"

busybox_system disk; mkdir -p disk/{run,proc,var/tmp}
manifest site/manifest.yaml <<<'- file: [/small: {ensure: present}]'
truncate -s 10G site/large; tar cSf bomb.tar site
refuses 1 'unpacked in /run: pack less, or unpack it' --root disk bomb.tar
# A plain tarball of this size is no bomb, but exceeds the RAM disk. Only its first header has to be real.
truncate -s 4T site/large; tar cf - -C site large | head -c 512 >huge.tar; truncate -s 50G huge.tar
refuses 1 '--root uses only RAM' --root disk huge.tar
[ ! -e disk/small ] && [ -z "$(ls -A disk/var/tmp)" ] || fail "the image was changed"
