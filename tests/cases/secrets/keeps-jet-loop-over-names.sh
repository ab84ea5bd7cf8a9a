# A jet template prints only the keys of a map of `secrets`, and the values of a public map.
# Right: everybody can read the new file.
. "$LIB/secret-data.sh"
echo '[[ range name, value := Data.db ]][[ name ]] [[ end ]][[ range name, value := Data.ports ]][[ value ]][[ end ]]' >names.jet
with_secrets '{db: {USER: backup, PASSWORD: correct-horse}}' <<<"- file: [/etc/names: {content: \"{{ jet('names.jet') }}\"}]"
echo 'data: {ports: {web: http}}' >>m.yaml
applies; has_text /etc/names 'PASSWORD USER http'; has_modes 644 /etc/names
