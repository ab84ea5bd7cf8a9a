# Functions for scripts that run in machine.sh.
set -E; trap 'echo "failed: $BASH_COMMAND" >&2' ERR
# soon COMMAND...: waits until the command succeeds.
soon() { local end=$((SECONDS + 60)); until "$@"; do [ $SECONDS -lt $end ] || return 1; sleep 0.1; done; }
# says TEXT COMMAND...: the output of the command must contain the text.
says() { local out; out=$("${@:2}" 2>&1) || true; [[ $out == *"$1"* ]] || { echo "no '$1' in: $out" >&2; return 1; }; }
# stable ARGUMENTS...: the run must succeed and change nothing.
stable() { ccm apply --detailed-exitcodes "$@"; }
listens() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }
# start_nats [FLAGS...]: a server with the stored streams.
start_nats() { nats-server -a 127.0.0.1 -js -sd /srv/nats "$@" 2>/tmp/nats.log & soon listens 4222; }
# manifest FILE: writes a manifest with the resources on standard input.
manifest() { { printf 'ccm:\n  resources:\n'; sed 's/^/    /'; } >"$1"; }
# without_kernel COMMAND...: without /proc, only the files for the next boot are changed.
without_kernel() { local code=0; umount -l /proc; "$@" || code=$?; mount -t proc proc /proc; return $code; }
# ends CODE COMMAND...: the command must end with that code.
ends() { local code=0; "${@:2}" || code=$?; [ $code = "$1" ] || { echo "exit $code, not $1: ${*:2}" >&2; return 1; }; }
# one_boot SCRIPT: runs a line of bash. At its end the power fails: its processes and the files in /run are gone.
one_boot() { unshare --pid --fork bash -euc ". /compat/lib.sh; $1"; rm -rf /run/ccm*; }
# init_system NAME: ccm finds only the programs of this init system. They are stand-ins that log their arguments.
init_system() {
    mkdir -p /tmp/init /etc/init.d
    ln -s /bin/{sh,sync} /tmp/init
    local -A programs=([systemd]=systemctl [openrc]='rc-service rc-update' [procd]='ubus procd' [sysv]=update-rc.d [busybox]='' [runit]=sv)
    for name in ${programs[$1]}; do
        printf '#!/bin/sh\necho "${0##*/} $*" >>/tmp/init.log\n' >/tmp/init/$name && chmod +x /tmp/init/$name
    done
    [ "$1" != procd ] || mount --bind /tmp/init /sbin
}
# with_init ARGUMENTS...: calls ccm after `init_system`.
with_init() { PATH=/tmp/init /tools/ccm "$@"; }
# in_one_boot ARGUMENTS...: as `with_init`. Each call sees the same boot and the same network namespace.
in_one_boot() (
    mkdir -p /tmp/ns && ln -sfn 'net:[1]' /tmp/ns/net && echo 1 >/tmp/boot_id
    own=$BASHPID
    mount --bind /tmp/boot_id /proc/sys/kernel/random/boot_id
    mount --bind /tmp/ns /proc/$own/ns
    PATH=/tmp/init exec /tools/ccm "$@"
)
