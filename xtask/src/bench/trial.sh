# A trial with ten commands that each edit a file: trial.sh CCM FOLDER, as the first process of new mount, network and pid namespaces.
# With the saving, the files are in a copy of this machine's /etc. Without it, they are elsewhere on the same disk, and /etc is nearly empty.
# On both sides, each command costs two scans of /etc and a flush of the journal.
set -eu
[ $$ = 1 ]
ccm=$(realpath "$1")
mkdir -p "$2" && cd "$2" && rm -rf with without state files bin ./*.times
# The copy has this machine's secrets.
trap 'rm -rf with' EXIT
cp -a /etc with
mkdir -p {with,without}/systemd/system with/bench state files bin
cp /etc/{passwd,group,ld.so.cache} without
[ ! -e /etc/fstab ] || cp /etc/fstab without
ln -s /bin/true bin/systemctl && PATH=$PWD/bin:$PATH
mount --bind state /var/lib
mount -t tmpfs -o mode=755 none /run
manifest() {
    echo 'ccm: {resources: ['
    for n in {1..10}; do echo "  exec: {name: sed -i s/^/x/ $1/$n, undo: sed -i s/^x// $1/$n},"; done
    echo '  ]}'
}
manifest /etc/bench >with.yaml
manifest "$PWD/files" >without.yaml
echo old | tee {with/bench,files}/{1..10} >/dev/null
# Files that have just been written are compared by their content.
sync -f . && sleep 3
for _ in {1..21}; do
    for etc in with without; do
        mount --bind $etc /etc
        began=${EPOCHREALTIME/[.,]/}
        "$ccm" apply --confirm-within 1m $etc.yaml >out.txt 2>&1 || { cat out.txt; exit 1; }
        echo $((${EPOCHREALTIME/[.,]/} - began)) >>$etc.times
        "$ccm" confirm --force >out.txt 2>&1
        # The next trial would wait for this watcher.
        flock /var/lib/ccm/journal umount --lazy /etc
    done
done
median() { sort -n "$1.times" | sed -n 11p; }
echo "$(median with) $(median without) $(find with | wc -l)" | awk '{
    printf "a trial with ten commands: %.1f ms with %d paths in /etc, %.1f ms with nothing to save\n", $1 / 1000, $3, $2 / 1000
    printf "  %.2f times the wall time (promised: 2)\n", $1 / $2 }'
