# The recipes of the manual, taken from their pages and applied to a used machine. tests/cli/pages.rs describes the blocks of a page.
. "$LIB/used.sh"
PAGES=/checkout/docs

# section PAGE HEADING: prints the text between this heading of docs/PAGE.md and the next one.
section() {
    awk -v heading="$2" '/^```/ { in_block = !in_block }
        !in_block && /^#/ { sub(/^#+ /, ""); is_inside = $0 == heading; next }
        is_inside' "$PAGES/$1.md"
}
# recipe PAGE HEADING: goes to a new private folder with the files of that section, and its text in page.txt. The mirror stands in for example.org.
# Lists of resources become m.yaml, and `commands` has the section's commands, or else one that applies m.yaml.
recipe() {
    local line file=''
    about=$2 commands=()
    cd "$(mktemp -d /case/recipe.XXXXXX)" || exit
    section "$@" | sed -E 's,https://([^ /]*@)?example\.org,http://\1127.0.0.1:8099,' >page.txt
    [ -s page.txt ] || fail "docs/$1.md has no section '$2'"
    while IFS= read -r line; do
        case $file:$line in
            :'```console') file=console ;;
            :'```yaml' | :'```yaml not run: '*) file=excerpt.yaml ;;
            :'```'*' not run: '*) file=excerpt.txt ;;
            :'```'*) file=${line#* }; mkdir -p "$(dirname "$file")" ;;
            *:'```') file='' ;;
            console:'$ '*) commands+=("${line#$ }") ;;
            :* | console:*) ;;
            *) printf '%s\n' "$line" >>"$file" ;;
        esac
    done <page.txt
    if grep -qsE '^ *- [a-z]*:($| \[)' excerpt.yaml; then manifest <excerpt.yaml; fi
    [ ${#commands[@]} != 0 ] || commands=('ccm apply m.yaml')
}
# own_keys_manifest: writes m.yaml, with the part of examples/sd-card that gives each board its own host keys and machine id.
own_keys_manifest() { sed '1,/# Each board makes/d; s/^    //' /checkout/examples/sd-card/image/manifest.yaml | manifest; }
# quoted START: prints the code in the section's text that starts so.
quoted() { grep -o '`[^`]*`' page.txt | tr -d '`' | awk -v start="$1" 'index($0, start) == 1 { print; exit }' | grep . || echo "the page lacks '$1'"; }

# follow [WARNING]: runs the commands of the recipe, and begins to `watch` if the case has not. For each `ccm apply`, a dry run must
# change nothing, and a second run must be stable. No run may warn, unless this pattern says what the first run must warn of.
follow() {
    local command
    for command in "${commands[@]}"; do
        first_run "$command" "$1"
        [[ $command != *'ccm apply '* ]] || second_run "$command" "$1"
    done
}
first_run() {
    [ -n "$is_watched" ] || watch
    if [[ $1 == *'ccm apply '* ]]; then
        local seen; seen=$(strays "${APT_FILES[@]}")
        succeeds "${1/ccm apply /ccm apply --noop }" "$2"
        [ "$(strays "${APT_FILES[@]}")" = "$seen" ] || fail "$about: the dry run has changed something: $(differences)"
        succeeds "$1" "$2"
        [ -z "$2" ] || warnings | grep -qE "$2" || fail "$about: no warning with '$2': $(cat out.txt)"
    else
        succeeds "$1"
    fi
}
second_run() {
    succeeds "$@"
    grep -qE '^Done: ([0-9]+ (unchanged|skipped|checks? passed),? )+in ' out.txt || fail "$about: not stable: $(cat out.txt)"
}
# succeeds COMMAND [WARNING]: the command line exits 0 under a strict umask, with no other warning. Its output is in out.txt.
succeeds() {
    (umask 077; eval "${1/ccm apply /ccm apply --format report }") >out.txt 2>&1 || fail "$about: '$1' exits $?: $(tail -n 5 out.txt)"
    ! warnings | grep -vE "${2:-^$}" >warnings.txt || fail "$about: $(cat warnings.txt)"
}
warnings() { sed -z 's/\n  */ /g' out.txt | grep -E 'warning:|level=(WARN|ERROR)'; }
# holds COMMAND...: the command must succeed.
holds() { "$@" || fail "$about: wrong: $*"; }
# stand_in PROGRAM: the program only adds its command line to /run/calls.
stand_in() { printf '#!/bin/sh\necho "${0##*/}" "$@" >>/run/calls\n' | install /dev/stdin "/usr/local/bin/$1"; }
