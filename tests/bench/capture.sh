# `cargo xtask bench --capture` runs this as a case: what 1,000 files cost. README.md has the method.
. "$LIB/ssh.sh"
need sshd ssh busybox strip valgrind /usr/bin/time
# tree COUNT LINES: fills /opt/COUNT, which the target sees too. Each folder has ten files, one with a password.
tree() {
    local text; text=$(seq -f 'setting_%05g = yes' "$2")
    rm -rf "/opt/$1"
    for n in $(seq 0 $(($1 - 1))); do
        local file=/opt/$1/$((n / 10))/$((n % 10)).conf
        [ $((n % 10)) != 0 ] || { mkdir -p "${file%/*}"; echo "password = secret-$n" >"$file"; }
        echo "$text" >>"$file"
    done
}
# goal FIGURE WHAT MOST
goal() { echo "  $1 $2 (promised: $3)"; awk "BEGIN { exit !($1 > 0 && $1 <= $3) }" || missed=1; }
instructions() { sed -n 's/^summary: //p' "$1.counts"; }

tree 100 10; tree 1000 10
target box 2200
ends 0 ccm capture --host box -o sent /opt/1000
goal "$(logins box)" 'login, with the upload of ccm' 1

for count in 100 1000; do
    ends 0 valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=$count.counts ccm capture -o "local-$count" /opt/$count
    echo "  $(instructions $count) instructions for $count files"
done
goal "$(awk "BEGIN { printf \"%.2f\", $(instructions 1000) / $(instructions 100) }")" 'times the instructions of 100 files' 12
diff -r sent local-1000 >/dev/null || fail "--host gives another site"

# The target runs two processes of ccm, and `time` reports the larger one.
printf '#!/bin/sh\nexec /usr/bin/time -f "%%M %%C" -ao /opt/log/peaks %s "$@"\n' "$build" >/opt/box/ccm; chmod +x /opt/box/ccm
copies box | while read -r copy; do on box rm "$copy"; done
# peak PATH: sets `peak` to twice that figure, in MiB.
peak() {
    rm -rf measured; : >/opt/log/peaks
    ends 0 ccm capture --host box -o measured "$1"
    within 10 grep -qv -e --remote-version /opt/log/peaks || fail "the target was not measured"
    peak=$(sort -n /opt/log/peaks | awk 'END { printf "%.1f", 2 * $1 / 1024 }')
}
peak /opt/100/0/0.conf; echo "  $peak MiB on the target for one file"
tree 1000 800
peak /opt/1000; goal "$peak" 'MiB on the target for 1,000 files with 16 MB' 32
[ -z "${missed:-}" ] || fail "a capture misses a goal"
