# A template writes bash's test as the manual says, prints a text with `$`, and compares data with such a text.
# Right: nothing warns.
. "$LIB/slips.sh"
cat >run.jet <<'END'
[[ "[[" ]] "$1" == "[[ Data.verb ]]" ]] && echo [[ "${*}" ]] [[ Data.verb == "$1" ]] [[ "$1" != Data.verb ]] [[ "$" + Data.verb ]]
[[- if "a" == "a" ]] yes[[ end ]]
END
manifest <<<'- file: [/srv/run: {content: "{{ jet(`run.jet`) }}"}]'
echo 'data: {verb: start}' >>m.yaml
applies; unwarned; has_text /srv/run '[[ "$1" == "start" ]] && echo ${*} false true $start yes'
