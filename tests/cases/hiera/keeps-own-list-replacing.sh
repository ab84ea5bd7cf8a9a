# A machine's manifest sets a shared list plainly.
# Right: it replaces that list.
echo 'data: {admins: [ann]}' >all.yaml
manifest <<<"- file: [/srv/out: {content: \"{{ join(Data.admins, ' ') }}\"}]"
printf '%s\n' '  shared_data: [all.yaml]' 'data: {admins: [bob]}' >>m.yaml
applies; has_text /srv/out bob
