# An overlay of many files, and the work that its copy takes. These functions count, and never look at a clock.
. "$LIB/instructions.sh"
quietly mount -t tmpfs none /tmp

# overlay FOLDERS FILES: a site with so many folders of so many small files, copied to /srv/root.
overlay() {
    local folder file
    for folder in $(seq "$1"); do
        mkdir -p "site/overlay/usr/share/p$folder"
        for file in $(seq "$2"); do echo "option $folder $file" >"site/overlay/usr/share/p$folder/f$file.conf"; done
    done
    manifest site/manifest.yaml <<<'- file: [/srv/root: {ensure: directory, source: overlay, recurse: true}]'
}
# program NAME MB: adds a file that does not compress.
program() { mkdir -p site/overlay/usr/bin; head -c "$2"000000 /dev/urandom >"site/overlay/usr/bin/$1"; }
# copied: /srv/root must be like the overlay.
copied() { diff -r --no-dereference site/overlay /srv/root >diff.txt || fail "wrong copy: $(head -1 diff.txt)"; }
# traced COMMAND...: the command must succeed. Sets $calls, and $read to the bytes that it reads.
# $TRACE has more options for strace. A debug build adds F_GETFD to each close, which is left out.
traced() {
    need strace
    rm -f trace.*; ends 0 strace -ff -s0 -o trace ${TRACE:-} "$@"
    calls=$(cat trace.* | grep -v F_GETFD | grep -c '^[a-z]')
    read=$(cat trace.* | awk '/^(read|pread64)\(/ && $NF ~ /^[0-9]+$/ { sum += $NF } END { printf "%.0f", sum }')
}
# percent OWN BASE LIMIT WHAT: OWN may be so many percent of BASE.
percent() { echo "$1 against $2"; [ $(($1 * 100)) -le $(($2 * $3)) ] || fail "$4: $(($1 * 100 / $2)) %, not at most $3 %"; }
