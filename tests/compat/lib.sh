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
# booted ID: the machine has just booted, and has this boot id. States are recorded with the id 0.
booted() {
    echo "$1" >/tmp/boot_id && mount --bind /tmp/boot_id /proc/sys/kernel/random/boot_id
    echo '60.00 0.00' >/tmp/uptime && mount --bind /tmp/uptime /proc/uptime
    rm -rf /run/ccm*
}
# large_file: makes /srv/large, which is too large to be recorded, with the same size and time in each call.
large_file() { truncate -s 65M /srv/large && touch -d @1700000000.5 /srv/large; }
# fake_compose: a stand-in for `docker compose` 5.5, whose two services run. Each start adds a line to /srv/ups.
fake_compose() {
    # The commands of `exec` do not inherit PATH.
    mount -t tmpfs -o mode=755 none /usr/local/bin
    cat >/usr/local/bin/docker <<'M' && chmod +x /usr/local/bin/docker
#!/bin/sh
case $* in
    'compose config') cat compose.yaml ;;
    'compose config --services') printf 'web\ndb\n' ;;
    'compose ps --quiet --status running -- '*) echo "id-of-$7" ;;
    'compose up -d') echo x >>/srv/ups ;;
    *) echo "the stand-in lacks: $*" >&2; exit 1 ;;
esac
M
    [ ! -e /usr/bin/docker ] || mount --bind /usr/local/bin/docker /usr/bin/docker
}
# serve NAME [TEXT]: serves ./www, after it has written this line to www/NAME.
# That file gets a fixed time. So its entity tag depends only on its size, and hides a change of its content.
serve() {
    [ $# = 1 ] || echo "$2" >"www/$1"
    touch -d @1700000000 "www/$1"
    listens 80 || { busybox httpd -p 127.0.0.1:80 -h www && soon listens 80; }
}
# at_uptime SECONDS COMMAND...: the kernel tells the command that the machine has booted so long ago.
at_uptime() { unshare --time --boottime=$(($1 - $(cut -d. -f1 /proc/uptime))) --fork "${@:2}"; }
# read_only_state: from now on, nothing can be written below /var/lib.
read_only_state() { mkdir -p /var/lib && mount --bind -o ro /var/lib /var/lib; }
# chunked_list: prints 140 KB, in which no two chunks are equal.
chunked_list() { seq -f %099g 1400; }
# etc_in_ram: from now on, the changes to /etc go to an overlay on RAM.
etc_in_ram() {
    mkdir /tmp/ram && mount -t tmpfs none /tmp/ram && mkdir /tmp/ram/{upper,work}
    mount -t overlay -o lowerdir=/etc,upperdir=/tmp/ram/upper,workdir=/tmp/ram/work overlay /etc
}
# diskless: from now on, /etc and an empty /opt are RAM, as on a diskless Alpine.
diskless() {
    mkdir -p /etc/lbu /opt /tmp/ram && mount -t tmpfs -o mode=755 none /opt
    mount -t tmpfs none /tmp/ram && cp -a /etc /tmp/ram && mount --bind /tmp/ram/etc /etc
}
