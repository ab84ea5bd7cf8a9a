# A template prints a setting of sshd if it has a value, and the value is "no".
# Right: the warning advises a test that keeps the line. Where the text is only a switch, it does not.
. "$LIB/levels.sh"
data='passwords: "no", tls: "no", tls_key: a'
jet() { echo "$1" >t.jet; writes "content: \"{{ jet('t.jet') }}\""; }
advice() { tr -d '\\' <check.txt | grep -qF -- "$1" || fail "the advice: $(head -n 1 check.txt)"; }
jet '[[ if Data.passwords ]]PasswordAuthentication [[ Data.passwords ]][[ end ]]'
is plain 'are strings'; wrote 'PasswordAuthentication no'; advice '(x ?? "") != ""'
jet '[[ if (Data.passwords ?? "") != "" ]]PasswordAuthentication [[ Data.passwords ]][[ end ]][[ if (Data.other ?? "") != "" ]]b[[ end ]]'
is silent ''; wrote 'PasswordAuthentication no'
jet '[[ if Data.tls ]]key [[ Data.tls_key ]][[ end ]] [[ Data.tls ]]'
is stop 'are strings'; advice '== "yes"'

mkdir go; manifest <<<'- scaffold: [/srv/go: {ensure: present, source: go, engine: go}]'; echo "data: {$data}" >>m.yaml
echo '{{ if .data.passwords }}PasswordAuthentication {{ .data.passwords }}{{ end }}' >go/t; is plain '`with` in a Go template'
echo '{{ with .data.passwords }}PasswordAuthentication {{ . }}{{ end }}' >go/t; is silent ''
has_text /srv/go/t 'PasswordAuthentication no'
