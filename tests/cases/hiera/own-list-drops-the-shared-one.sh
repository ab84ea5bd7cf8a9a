# A machine's manifest extends a shared list, with a default. A manifest cannot read its own key.
# Right: the run stops, as it does without the default.
. "$LIB/one-role.sh"
echo 'data: {admins: [ann]}' >all.yaml
manifest <<<"- file: [/srv/out: {content: \"{{ join(Data.admins, ' ') }}\"}]"
printf '%s\n' '  shared_data: [all.yaml]' data: "  admins: \"{{ concat(Data.admins ?? [], ['bob']) }}\"" >>m.yaml
refuses 1 Data.admins; [ ! -e /srv/out ] || fail "the file is written"
