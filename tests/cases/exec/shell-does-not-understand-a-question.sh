# A guard or succeeds() has the syntax of bash, or an expression of ccm.
# Right: the resource fails, since the answer may be wrong, and the command does not run. A missing program and a check of another script are a plain "no".
. "$LIB/slips.sh"
need dash
ln -sf dash /bin/sh; echo 'if' >/srv/script
ask() {
    manifest <<END
- exec:
    - touch /srv/ran:
        provider: shell
        $1
END
    printf '  strict: true\ndata:\n  question: |-\n    %s\n' "$2" >>m.yaml
}
for place in 'onlyif: "{{ Data.question }}"' 'control: {if: succeeds(Data.question)}'; do
    for question in '[[ -d /srv ]]' '[ a == a ]' 'source /etc/profile' 'Data.on == true' 'fileExists("/srv")' 'false &>/dev/null'; do
        ask "$place" "$question"; refuses 4 '[shell-syntax]'; has 'use bash -c'
    done
    for question in 'no-such-program' 'grep "ls &>" /srv/script # or [[ ' 'sh -n /srv/script' 'bash -c "false &>/dev/null"'; do
        ask "$place" "$question"; applies; lacks shell-syntax
    done
    [ ! -e /srv/ran ] || fail "the command has run"
done
