# An overlay from a git checkout is copied onto an image. It has files in tmp and var/tmp, and git stores no modes of directories.
# Right: both keep 1777, also if the checkout is shared by a group.
need busybox
busybox_system disk; mkdir -p disk/{dev,proc,sys,run,var/lib} overlay/{,var/}tmp; mkdir -m 1777 disk/{,var/}tmp
touch overlay/{,var/}tmp/seed; chmod 2775 overlay/tmp
manifest <<<'- file: [/: {ensure: directory, source: overlay, recurse: true}]'
applies --root disk m.yaml
[ -f disk/var/tmp/seed ] || fail "not copied"
has_modes '1777 1777' disk/{,var/}tmp
stable --root disk m.yaml
