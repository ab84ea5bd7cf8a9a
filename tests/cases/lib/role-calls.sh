# Strict sites that call one role of examples/roles.
cp -r /checkout/examples/roles .

# calls ROLE DATA...: writes m.yaml, with one call for each DATA.
calls() {
    local data
    for data in "${@:2}"; do echo "- apply: {name: roles/$1, data: {$data}}"; done | manifest
    echo '  strict: true' >>m.yaml
}
# is_fully_checked: `ccm check` accepts m.yaml, and leaves out only what it always does.
is_fully_checked() { ends 0 ccm check m.yaml; [ "$(wc -l <out.txt)" = 2 ] || fail "the check says: $(cat out.txt)"; }
# foresees CODE: a dry run ends with this detailed exit code.
foresees() { ends "$1" ccm apply --noop --detailed-exitcodes m.yaml; }
# settles: a dry run foresees a change, the run does not warn, and then nothing is left to do or skipped.
settles() {
    foresees 2; applies --format report m.yaml
    exits 1 grep -q warning: out.txt || fail "the run warns: $(cat out.txt)"
    foresees 0; stable
    grep -qE 'Skipped Resources: *0$' out.txt || fail "something is skipped: $(cat out.txt)"
}
# disk: mounts a copy of the machine at /case/disk/root.
disk() {
    mkdir disk; mount -t tmpfs none disk; mkdir disk/{upper,work,root}
    quietly mount -t overlay -o lowerdir=/,upperdir=disk/upper,workdir=disk/work overlay disk/root
}
