#!/bin/sh
# Runs a test as process 1 of a machine in RAM: enter.sh FOLDER TOOLS CCM NATS-SERVER TEST ARGUMENT...
# The caller has made new namespaces. Only /usr comes from outside, read-only.
set -e
mount -t tmpfs -o mode=755 none "$1"
cd "$1"
mkdir -p programs outside tmp dev proc disk/dev disk/proc
cp "$2" programs/tools
cp "$3" programs/ccm
[ -z "$4" ] || cp "$4" programs/nats-server
cp "$5" programs/test
shift 5
for tool in apk modprobe opkg tick untick update-rc.d; do ln -s tools "programs/$tool"; done
show() { mkdir -p "$2" && mount -o bind,ro "$1" "$2"; }
for root in . disk; do
    for folder in usr bin sbin lib lib64; do
        if [ -L "/$folder" ]; then
            cp -a "/$folder" "$root/"
        elif [ -d "/$folder" ]; then
            show "/$folder" "$root/$folder"
        fi
    done
    show programs "$root/usr/local/bin"
done
cp -a /dev/null /dev/zero /dev/urandom dev/
ln -s /proc/self/fd dev/fd
ln -s fd/0 dev/stdin
mount -t proc proc proc
ip link set lo up
pivot_root . outside
umount -l /outside
exec /programs/test "$@"
