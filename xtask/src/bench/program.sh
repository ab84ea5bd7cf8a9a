# The memory of a trial that replaces a program of 100 MB: program.sh CCM FOLDER, as the first process of new mount, network and pid namespaces.
# `ccm undo` takes back a confirmed trial, and the watcher takes back another. Fails if a process needs more than 16 MiB.
set -eu
[ $$ = 1 ]
ccm=$(realpath "$1") status=0
mkdir -p "$2" && cd "$2" && rm -rf etc state bin
trap 'rm -f old new app' EXIT
mkdir -p etc/systemd/system state bin
cp /etc/{passwd,group,ld.so.cache} etc
ln -s /bin/true bin/systemctl && PATH=$PWD/bin:$PATH
mount --bind etc /etc
mount --bind state /var/lib
mount -t tmpfs -o mode=755 none /run
for version in old new; do head -c 100000000 /dev/urandom >$version; done
install old app
echo "ccm: {resources: [file: {name: '$PWD/app', ensure: present, source: new}]}" >m.yaml

# peak NAME PID: follows the kernel's high-water mark of a process until the process ends.
peak() {
    local text most='' began=${EPOCHREALTIME/[.,]/}
    while text=$(cat "/proc/$2/status" 2>/dev/null) && [[ $text =~ VmHWM:[[:space:]]*([0-9]+) ]]; do
        most=${BASH_REMATCH[1]}
        sleep 0.01
    done
    echo "a program of 100 MB, $1: $most KiB (promised: 16384), $(((${EPOCHREALTIME/[.,]/} - began) / 1000)) ms"
    [ "$most" -le 16384 ] || status=1
}
# measure NAME ARGUMENT...
measure() {
    "$ccm" "${@:2}" >out.txt 2>&1 &
    peak "$1" $!
    wait $! || { cat out.txt; exit 1; }
}

measure trial apply --confirm-within 10m m.yaml
cmp new app
"$ccm" confirm --force >out.txt 2>&1
measure undo undo
cmp old app
"$ccm" apply --confirm-within 10m m.yaml >out.txt 2>&1
cmp new app
watcher=$(grep -lsa -e '--watc[h]' /proc/[0-9]*/cmdline | cut -d/ -f3)
# A watcher that is asked to stop undoes its trial first.
kill "$watcher"
peak 'watcher with its undo' "$watcher"
cmp old app
exit $status
