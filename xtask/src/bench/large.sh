# Jobs on a router's real files: large.sh CCM FOLDER, as the first process of new mount, network and pid namespaces.
# Prints each figure beside its goal, and fails only if a run does.
set -eu
[ $$ = 1 ]
ccm=$(realpath "$1")
rm -rf "$2" && mkdir -p "$2"/{etc/config,state} && cd "$2"
trap 'rm -rf site app' EXIT
cp /etc/{passwd,group,ld.so.cache} etc
mount --bind etc /etc
mount --bind state /var/lib
mount -t tmpfs -o mode=755 none /run

manifest() { echo "ccm: {resources: [$1], secrets: [${2-}]}" >m.yaml; }
blocked() { seq -f '0.0.0.0 ads%g.tracker-example.com' "$1"; }
quotient() { printf %.1f "$((100 * $1 / $2))e-2"; }
# peak WHAT ARGUMENT...
peak() {
    command time -f %M -o peak.txt "$ccm" "${@:2}" >out.txt 2>&1 || { cat out.txt; exit 1; }
    echo "$1: $(quotient "$(cat peak.txt)" 1024) MiB (promised: 16)"
}
# count COMMAND...: prints its instructions.
count() {
    valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=/dev/null --log-file=count.txt "$@" >out.txt 2>&1 || { cat out.txt >&2; exit 1; }
    sed -n 's/.*I *refs: *//p' count.txt | tr -d ,
}
# ratio WHAT COUNT OTHER GOAL
ratio() { echo "$1: $(quotient "$2" "$3") times the instructions (promised: $4)"; }

blocked 110000 >hosts
manifest "file: {name: $PWD/hosts, into: block, content: 10.0.0.1 gate}"
peak 'a new block in a file of 4 MB' apply m.yaml

{ blocked 15000; echo '10.0.0.2 nas'; } >hosts
manifest "line: {name: $PWD/hosts, line: 10.0.0.2 nas, pattern: '\\snas\$'}"
ours=$(count "$ccm" apply m.yaml) theirs=$(count sed 's/.*\snas$/10.0.0.2 nas/' hosts)
ratio 'a pattern in 15,000 lines, beside sed' "$ours" "$theirs" 3

for size in 100 1000; do
    for at in $(seq $size); do printf "config host\n\toption name 'h$at'\n\toption ip '10.0.$((at / 250)).$((at % 250))'\n\n"; done >/etc/config/dhcp
    manifest "uci: {each: '{{ 1..$size }}', name: 'dhcp.@host[name=h{{ Item }}]', options: {ip: 10.1.0.1}}"
    plain[size]=$(count "$ccm" apply --noop m.yaml) diff[size]=$(count "$ccm" apply --noop --diff m.yaml)
done
ratio '--diff of 1,000 leases, beside a dry run without it' "${diff[1000]}" "${plain[1000]}" 4
ratio '  beside 100 leases' "${diff[1000]}" "${diff[100]}" 12

(umask 077; for at in $(seq 300); do echo "  k$at: |"; head -c 2400 /dev/urandom | base64 -w 64 | sed 's/^/    /'; done | sed '1i data:' >keys.yaml)
manifest "file: {name: $PWD/key, content: '{{ Data.k1 }}'}" keys.yaml
peak 'secrets of 1 MB' apply m.yaml

for folder in site/package{1..200}/lib; do mkdir -p "$folder"; for at in {1..100}; do echo "$at" >"$folder/module-$at.js"; done; done
manifest "file: {name: $PWD/app, ensure: directory, source: site, recurse: true}"
peak 'a tree of 20,000 files, with a journal' apply --undoable --no-sync m.yaml
peak '  its undo' undo
