# The user has a ccm from `cargo install`, and later a build from `cargo xtask dist --install`.
# Right: each is sent without a flag. If it does not start there, ccm says why, and how to get a build.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201
mv /opt/binaries/* /opt/laptop/ccm; unset CCM_BINARIES
if library=$(ldd /opt/laptop/ccm 2>&1 | grep -o '/[^ ]*libgcc_s[^ ]*'); then
    on gate mount --bind /dev/null "$library"
    ends 1 ccm facts --host gate; says 'is dynamically linked'; says libgcc_s; says ccm-binaries; says --install
    [ -z "$(copies gate)" ] || fail "a copy stays"
    on gate umount "$library"
fi
ends 0 ccm facts --host gate host.info.os; says '"linux"'

# BusyBox would use its own uname.
ln -sf /bin/dash /opt/box/sh; rm /opt/box/uname
printf '#!/bin/sh\necho Linux armv6l\n' | install /dev/stdin /opt/box/uname
name=ccm/binaries/ccm-$(ccm --version)-armv5te-unknown-linux-musleabi
install -D /opt/laptop/ccm ~/.local/share/"$name"
ends 0 ccm facts --host gate host.info.os
printf '#!/bin/sh\necho 0.0.1\n' | install -D /dev/stdin "/opt/data/$name"
XDG_DATA_HOME=/opt/data ends 1 ccm facts --host gate; says "/opt/data/$name does not start on the target, or is another version (0.0.1)"
