# A jet template prints a map of `secrets` in a loop, and its new file has no `mode`. So do a scaffold and a printed list of resources.
# Right: only the owner can read the files, as with `[[ Data.db.PASSWORD ]]`.
. "$LIB/secret-data.sh"
mkdir tree; echo '[[ range name, value := Data.db ]][[ name ]]=[[ value ]] [[ end ]]' | tee env.jet >tree/env
with_secrets '{db: {USER: backup, PASSWORD: correct-horse}}' <<'END'
- file: [/etc/backup.env: {content: "{{ jet('env.jet') }}"}]
- scaffold: [/etc/backup: {source: tree}]
END
applies; is_private /etc/backup.env; is_private /etc/backup/env
echo '- file: [/etc/printed: {content: "[[ range _, value := Data.db ]][[ value ]] [[ end ]]"}]' >list.jet
echo 'ccm: {secrets: [secrets.yaml], resources_jet_file: list.jet}' >m.yaml
applies; is_private /etc/printed
