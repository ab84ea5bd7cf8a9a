# Revisions of a site that copies its folder `overlay` to /.
. "$LIB/retire.sh"

# put PATH [TEXT]: writes a file and its folders. point PATH TARGET: the same for a symlink.
put() { mkdir -p "${1%/*}"; echo "${2:-text}" >"$1"; }
point() { mkdir -p "${1%/*}"; ln -sfn "$2" "$1"; }
# The manual's root overlay, and a resource that stays when all others leave.
copy='- file: [/: {ensure: directory, source: overlay, recurse: true}]'
rest='- file: [/srv/rest: {content: x}]'
# release NUMBER: packs the folder `overlay` as NUMBER.tgz.
release() { TO=manifest.yaml revision <<<"$copy"; tar czf "$1.tgz" manifest.yaml overlay; }
# listing IMAGE: its files and links, without ccm's state.
listing() { (cd "$1" && find . -path ./var/lib/ccm -prune -o -type l -printf '%p -> %l\n' -o -type f -printf '%p %m ' -exec md5sum {} \; | sort); }
# follows NUMBER...: one copy of the image `base` gets these releases in turn. It must always equal a copy that got only the latest.
follows() {
    local number; cp -a base old
    for number; do
        rm -rf new; cp -a base new; applies --root new "$number.tgz"; applies --root old "$number.tgz"
        diff <(listing old) <(listing new) >diff.txt || fail "after release $number: $(grep '^[<>]' diff.txt | cut -d' ' -f1,2 | head -4)"
    done
    stable --root old "$number.tgz"
}
