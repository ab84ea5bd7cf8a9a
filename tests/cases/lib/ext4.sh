# The real ext4 on loop devices. A copy of an image is what a power cut would leave.
need mkfs.ext4
# The kernel frees each loop device when the mounts of the case end.
mknod /dev/loop-control c 10 237
for number in {0..63}; do mknod "/dev/loop$number" b 7 "$number"; done

# disk NAME [OPTION OF MKFS...]: a new ext4 in NAME.img, mounted at /disks/NAME. It commits only on request.
disk() {
    local options=loop,noatime,noauto_da_alloc
    [[ $* = *^has_journal* ]] || options+=,commit=9999
    truncate -s 128M "/case/$1.img"; mkdir -p "/disks/$1"
    quietly mkfs.ext4 -q -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 "${@:2}" "/case/$1.img"
    mount -o "$options" "/case/$1.img" "/disks/$1" || { echo "needs loop-device"; exit 77; }
}
# card [OPTION OF MKFS...]: puts /srv, /home, ccm's state and the account files on the disk `card`.
card() {
    disk card "$@"; mkdir -p /disks/card/{srv,home,etc,var/lib}
    cp -a /etc/{passwd,group,shadow,gshadow,login.defs,skel,hosts,shells,ld.so.cache} /disks/card/etc; cp -L /etc/os-release /disks/card/etc
    for folder in srv home etc var/lib; do quietly mount --bind "/disks/card/$folder" "/$folder"; done
    sync -f /srv
}
# one_disk: puts /srv and /tmp on the disk `card`, and /dev/shm in RAM. /run is noexec, as on Debian.
one_disk() {
    disk card; mkdir /disks/card/srv /dev/shm; mkdir -m 1777 /disks/card/tmp
    for folder in srv tmp; do quietly mount --bind "/disks/card/$folder" "/$folder"; done
    quietly mount -t tmpfs none /dev/shm; quietly mount -o remount,noexec /run
}
# commit NAME: another program flushes its own folder, which commits the journal but writes no data of ccm.
commit() { mkdir "/disks/$1/other"; sync "/disks/$1/other"; }
# cut_power NAME: mounts at /after/NAME what the disk has received so far. `restart NAME` does so with an earlier copy in NAME.cut.
cut_power() { cp --sparse=always "/case/$1.img" "/case/$1.cut"; restart "$1"; }
restart() { mkdir -p "/after/$1"; mount -o loop "/case/$1.cut" "/after/$1" || fail "$1 cannot be mounted after the cut"; }

# files COUNT TEXT [PREFIX]: prints resources for the files PREFIX1 and so on; by default /srv/f1.
files() { local n; for n in $(seq "$1"); do echo "- file: [${3:-/srv/f}$n: {mode: '0644', content: '$2 $n'}]"; done; }
# has_files COUNT TEXT [PREFIX]: these files must have their content.
has_files() { local n; for n in $(seq "$1"); do [ "$(<"${3:-/srv/f}$n")" = "$2 $n" ] || fail "${3:-/srv/f}$n is not $2"; done; }
# killed N ARGUMENTS: `ccm apply` is killed as it starts its Nth rename.
killed() {
    need strace
    local calls=rename,renameat,renameat2
    { strace -f -o calls.txt -e trace=$calls -e inject=$calls:signal=KILL:when="$1" ccm apply "${@:2}"; } >out.txt 2>&1
    grep -q 'killed by SIGKILL' calls.txt || fail "the run was not killed: $(tail -1 out.txt)"
}
# measured COMMAND...: the command must succeed. Sets $flushes, $writes and $kib from the counters of `card`.
measured() {
    local stat before after; stat=/sys/dev/block/$(mountpoint -d /disks/card)/stat
    sync -f /srv; read -ra before <"$stat"; ends 0 "$@"; sync -f /srv; read -ra after <"$stat"
    writes=$((after[4] - before[4])) kib=$(((after[6] - before[6]) / 2)) flushes=$((after[15] - before[15]))
    echo "$flushes flushes, $writes writes, $kib KiB"
}
# at_most FLUSHES KIB: the limits for the latest `measured`.
at_most() { [ "$flushes" -le "$1" ] && [ "$kib" -le "$2" ] || fail "$flushes flushes and $kib KiB, not at most $1 and $2"; }
# flushes_each_file [OPTION OF STRACE...]: a run that creates 20 files in /srv must flush each of them, and its directory.
flushes_each_file() {
    need strace
    rm -f /srv/f*; files 20 new | manifest
    ends 0 strace -f -o calls.txt -e trace=fsync,fdatasync,sync_file_range "$@" ccm apply m.yaml; has_files 20 new
    [ "$(grep -c 'sync(' calls.txt)" -ge 40 ] || fail "only $(grep -c 'sync(' calls.txt) flushes"
}
