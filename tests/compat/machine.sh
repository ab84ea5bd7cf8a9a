#!/usr/bin/env bash
# machine.sh ROOT CCM SCRIPT: runs a line of bash in the folder ROOT, as if that were a machine.
# Stored data names absolute paths, so it is recorded and read at the same place. The machine has
# the programs of this one, read-only, and its own processes, host name and network. Needs root.
set -eu
[ $$ = 1 ] || exec unshare --mount --uts --net --pid --fork --kill-child bash "$0" "$@"
here=$(dirname "$(realpath "$0")")
ccm=$(realpath "$2")
server=$(command -v "${NATS_SERVER:-nats-server}" || true)
umask 022
cd "$1"

lend() {
    if [ -d "$1" ]; then mkdir -p "$2"; else touch "$2"; fi
    mount --bind -o ro "$1" "$2"
}
mkdir -p dev proc run tmp tools etc/choria/ccm srv
for name in usr bin sbin lib lib64; do [ ! -e /$name ] || lend /$name $name; done
for name in null urandom; do lend /dev/$name dev/$name; done
lend "$here" compat
lend "$ccm" tools/ccm
lend "$here/../../examples/roles" tools/roles
lend "$here/../../examples/stick" tools/stick
[ -z "$server" ] || lend "$server" tools/nats-server
mount -t proc proc proc
ip link set lo up
hostname gw

exec chroot . env -i PATH=/tools:/srv/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root \
    NATS_CONTEXT=/srv/context.json bash -eu -c "cd /srv; . /compat/lib.sh; $3"
