# The levels of a slip. Each function takes the arguments of `ccm apply`; by default m.yaml.
has() { grep -qF -- "$1" out.txt || fail "no '$1' in: $(head -n 4 out.txt)"; }
lacks() { exits 1 grep -F -- "$1" out.txt || fail "'$1' is shown"; }
# warns TEXT: the run must succeed, with a warning that has this text.
warns() {
    local text=$1; shift
    applies --format report "${@:-m.yaml}"
    grep -i warn out.txt | grep -qF -- "$text" || fail "no warning has '$text': $(head -n 3 out.txt)"
}
# mistake TEXT: the run warns, and the check fails.
mistake() { local text=$1; warns "$@"; shift; ends 1 ccm check "${@:-m.yaml}"; has "$text"; }
# stop TEXT: the run stops before its first change, and the check fails.
stop() { local text=$1; shift; refuses 1 "$text" "${@:-m.yaml}"; ends 1 ccm check "${@:-m.yaml}"; has "$text"; }
# warning TEXT: the run warns, and the check only warns. `warns` accepts any level.
warning() { local text=$1; warns "$@"; shift; ends 0 ccm check "${@:-m.yaml}"; has "$text"; }
# silent: the run and the check succeed without a warning.
silent() {
    for command in check 'apply --format report'; do
        ends 0 ccm $command "${@:-m.yaml}"
        exits 1 grep -i warn out.txt || fail "$command warns: $(grep -im1 warn out.txt)"
    done
}
# warned TEXT: the last call has logged a warning with this text. unwarned: it has logged none.
warned() { grep level=WARN out.txt | grep -qF -- "$1" || fail "no warning has '$1': $(head -n 3 out.txt)"; }
unwarned() { exits 1 grep level=WARN out.txt || fail "a needless warning: $(grep -m1 level=WARN out.txt)"; }
# allows NAME [FILE]: the last call has warned with this name, which is then added to the manifest.
allows() { warned "$1"; sed -i "s/^ccm:\$/&\n  allow_warnings: $1/" "${2:-m.yaml}"; }
