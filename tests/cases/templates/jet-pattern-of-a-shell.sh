# Below its last action, a script tests for JSON with the pattern `{* )`, and later has ${1%.*}.
# Right: the text between them stays.
cat >rest <<'END'
case $reply in {* ) kind=json ;; * ) kind=txt ;; esac
echo "$reply" >"${1%.*}.$kind"
END
{ echo 'reply=$([[ "/opt/ask" ]])'; cat rest; } >save.jet
manifest <<'END'
- file: [/srv/save: {ensure: present, content: "{{ jet('save.jet') }}"}]
END
applies
tail -n +2 /srv/save | cmp -s - rest || fail "the file has: $(cat /srv/save)"
