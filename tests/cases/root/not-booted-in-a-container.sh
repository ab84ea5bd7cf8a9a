# An image is built in a container that has its own process 1, shares the builder's name and network, and may not mount.
# Right: with --not-booted, only the next boot is prepared. Facts name the image, and the builder's own files are not written.
. "$LIB/builders.sh"
need setpriv
small_system image; with_name; cp -r site image
# The image has its programs in /bin, which this system's PATH may lack.
inside() { PATH=$PATH:/bin unshare -mpf sh -c 'mount -t proc proc image/proc && mount --rbind /dev image/dev && exec setpriv --bounding-set -sys_admin chroot image "$@"' - "$@"; }
ends 0 inside ccm apply --not-booted /site
is_prepared image
manifest image/m.yaml <<<'- file: [/name: {content: "{{ Facts.host.info.hostname }}"}]'
ends 0 inside ccm apply --not-booted /m.yaml; has_text image/name pump7

echo builder >resolv.conf; touch image/etc/resolv.conf; mount --bind resolv.conf image/etc/resolv.conf
manifest image/m.yaml <<<'- file: [/etc/resolv.conf: {content: board}]'
ends 4 inside ccm apply --not-booted /m.yaml; has_text resolv.conf builder

for flag in --monitor-only --host=127.0.0.1 --confirm-within=10m --report-to=kv://STATUS; do
    refuses 1 'cannot be used' --not-booted "$flag" site
done
