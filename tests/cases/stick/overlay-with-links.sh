# The bundle on a stick has a root overlay with a symlink and a sticky folder.
# Right: both arrive, also from the stored bundle at the next boot.
. "$LIB/stick.sh"
mkdir -p site/overlay; mkdir -m 1777 site/overlay/spool; ln -s /run/resolv.conf site/overlay/resolv.conf
has_overlay() { [ "$(readlink /out/resolv.conf)" = /run/resolv.conf ] || fail "no link"; has_modes 1777 /out/spool; }
bundle 1 '- file: [/out: {ensure: directory, source: overlay, recurse: true}]'
is_applied OK 1; has_overlay
rm -r /out /etc/ccm-stick.done; ends 0 "${RUN[@]}" "$SCRIPT"; has_overlay
