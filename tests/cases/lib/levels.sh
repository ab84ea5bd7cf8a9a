# is LEVEL TEXT [ARGUMENTS]: m.yaml has a slip of this level (silent, plain, check, warning, mistake, error or stop), whose message has the text.
# This holds for a run, for `ccm check`, and for a run with `strict`, which must leave /srv alone if it refuses.
is() {
    local level=$1 text=$2 about before got warnings
    about="$(tr -s ' \n' ' ' <m.yaml | cut -c17-130)"; shift 2
    local -A codes=([silent]='0 0 0' [plain]='0 0 0' [check]='0 1 0' [warning]='1 0 0' [mistake]='1 1 0' [error]='1 1 4' [stop]='1 1 1')
    sed 's/^ccm:$/ccm:\n  strict: true/' m.yaml >strict.yaml
    before=$(ls -lR --full-time /srv)
    ccm apply "$@" strict.yaml >strict.txt 2>&1; got=$?
    [ "$got" = 0 ] || [ "$(ls -lR --full-time /srv)" = "$before" ] || fail "$about: strict has changed the machine"
    ccm check "$@" m.yaml >check.txt 2>&1; got+=" $?"
    ccm apply --format report "$@" m.yaml >out.txt 2>&1; got+=" $?"
    [ "$got" = "${codes[$level]}" ] || fail "$about: strict, check and run exit $got: $(head -qn1 check.txt out.txt)"
    warnings=$(grep -ciE 'warn' out.txt)
    case $level in
        silent) [ "$warnings" = 0 ] && ! grep -qi warn check.txt || fail "$about: $(grep -hi warn out.txt check.txt)"; return ;;
        plain | check | warning | mistake) [ "$warnings" = 1 ] || fail "$about: $warnings warnings" ;;
    esac
    for output in strict.txt check.txt out.txt; do
        grep -qF -- "$text" $output || fail "$about: no '$text' in $output: $(head -n2 $output)"
    done
}
# writes PROPERTIES: m.yaml has one file with these properties, and the data in $data.
writes() { rm -rf /srv/out; manifest <<<"- file: [/srv/out: {ensure: present, $1}]"; echo "data: {$data}" >>m.yaml; }
# wrote TEXT: that file has this content.
wrote() { [ "$(cat /srv/out)" = "$1" ] || fail "the file holds '$(cat /srv/out)', not '$1'"; }
