# A jet template of a script has the shell's {*,.*} and ${*} after its last action.
# Right: they stay. Without its braces, the command would remove the folder itself.
cat >rest <<'END'
rm -rf "$cache"/{*,.*}
echo "${*}"
logger "${*}"
END
{ echo '{* a note *}cache=[[ "/srv/cache" ]]'; cat rest; } >tidy.jet
manifest <<'END'
- file:
    - /srv/tidy: {ensure: present, content: "{{ jet('tidy.jet') }}"}
END
applies
{ echo cache=/srv/cache; cat rest; } | cmp -s - /srv/tidy || fail "the file has: $(cat /srv/tidy)"
