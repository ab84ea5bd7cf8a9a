# Applies over ssh to a Yocto image. Its BusyBox has a `head` without -c, and a `dd` without iflag.
# Right: the manifest is applied. The manual says that BusyBox is enough.
# Evidence: openembedded-core, busybox/defconfig: FEATURE_FANCY_HEAD and FEATURE_DD_IBS_OBS are not set.
. "$LIB/ssh.sh"
target board 2201
# Debian's static BusyBox prefers its own programs to those in PATH.
ln -sf /bin/dash /opt/box/sh; rm /opt/box/head
for name in tee wc; do ln -s "$(command -v busybox)" "/opt/box/$name"; done
without() { printf '#!/bin/sh\ncase "$*" in %s) echo "invalid option" >&2; exit 1 ;; esac\nexec %s %s "$@"\n' "$2" "$(command -v busybox)" "$1" | install /dev/stdin "/opt/box/$1"; }
without head '-c*'; without dd '*flag=* | *conv=* | *[io]bs=*'
manifest <<<'- file: [/srv/a: {ensure: present, content: a}]'
ends 0 ccm apply --host board m.yaml
on board test -e /srv/a || fail "not applied"
