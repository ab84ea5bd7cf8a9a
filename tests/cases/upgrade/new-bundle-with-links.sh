# A device with ccm 0.10.0 gets new bundles: without links, with a symlink, and with a sticky folder.
# Right: it applies the first, and refuses the others before any change.
# Tier: system
need ccm-0.10.0
. "$LIB/overlay.sh"
sign() { ends 0 ccm bundle create site -o site.ccm --key site.key; }
install -m 600 /dev/null site/overlay/key; ln site/overlay/etc/{motd,issue}; mkdir site/overlay/empty; install -m 4755 /dev/null site/unused
sign; ends 0 ccm-0.10.0 apply site.ccm; same_tree; rm -r /out
for make in 'ln -s etc' 'mkdir -m 1777'; do
    $make site/overlay/new; sign; rm -r site/overlay/new
    ends 1 ccm-0.10.0 apply site.ccm; says 'a newer ccm may have created the bundle'; [ ! -e /out ] || fail "a part is applied"
done
