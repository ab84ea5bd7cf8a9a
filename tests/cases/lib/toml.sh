need python3
# has_toml FILE VALUE: Python's tomllib must read this value, as Python prints it.
has_toml() {
    local got; got=$(python3 -c 'import sys, tomllib; print(tomllib.load(open(sys.argv[1], "rb")))' "$1" 2>&1 | tail -n 1)
    [ "$got" = "$2" ] || fail "$1 gives $got, not $2"
}
