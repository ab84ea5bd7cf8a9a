# A trial replaces a symlink, a file and the mode of a folder, and adds symlinks.
# Right: on each road, the undo restores all of them.
# Tier: slow
. "$LIB/overlay.sh"
with_links; mkdir -m 1777 site/overlay/spool
mkdir -p /out/{etc,spool}; ln -s old /out/etc/resolv.conf; echo old >/out/etc/getty.service; ln -s /etc/hostname /out/etc/motd
before=$(listing /out)
for road in tarball bundle ssh; do
    ends 0 send $road --undoable; [ "$(readlink /out/etc/getty.service)" = /dev/null ] || fail "$road: no link"
    ends 0 ccm undo; [ "$(listing /out)" = "$before" ] || fail "$road: $(listing /out)"
done
