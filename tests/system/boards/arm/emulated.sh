# emulated.sh QEMU COMMAND...: runs a command that can start ARM programs. QEMU is a folder with Debian's unpacked qemu-user-static.
# The handler belongs to a new user namespace, which needs Linux 6.7. An older kernel refuses the mount.
set -eu
HANDLERS=/proc/sys/fs/binfmt_misc
register() {
    mount -t binfmt_misc none $HANDLERS
    sed "s|/usr/libexec/[^:]*|$1/usr/bin/qemu-arm-static|" "$1/usr/lib/binfmt.d/qemu-arm.conf" >$HANDLERS/register
}

# Packages need all ids, which only a process outside the namespace can map.
coproc HOLDER { exec unshare --user sh -c 'echo; exec cat'; }
read -r <&"${HOLDER[0]}"
for map in uid_map gid_map; do echo '0 0 65536' >"/proc/$HOLDER_PID/$map"; done
nsenter --user --target "$HOLDER_PID" unshare --mount --pid --fork --kill-child --mount-proc \
    bash -euc "$(declare -p HANDLERS; declare -f register)"'; register "$0"; "$@"' "$@"
