# Trees for copies of many files, and the flushes that a copy costs.

# fill_tree DIR DIRECTORIES FILES TEXT: makes that many directories, with that many files in each.
fill_tree() { local d f; for d in $(seq "$2"); do mkdir -p "$1/d$d"; for f in $(seq "$3"); do echo "$4 $d $f" >"$1/d$d/f$f"; done; done; }
# flushes MOST ARGUMENTS: `ccm apply` must succeed, with at least one call that flushes, and at most MOST.
flushes() {
    need strace
    local most=$1 count; shift
    ends 0 strace -f -o calls -e trace=fsync,fdatasync,syncfs,sync ccm apply "$@"
    count=$(grep -cE 'sync(fs)?\(' calls)
    [ "$count" -ge 1 ] && [ "$count" -le "$most" ] || fail "$count flushes, not 1 to $most"
}
# listing DIR: the type, mode, owner and content of everything in a directory.
listing() { (cd "$1" && find . -printf '%p %M %u:%g %l\n' && grep -r '' .) | sort; }
