# A manifest lists itself in `shared_data`, and extends a shared list by reading its own key with a default.
# Right: the run stops, since the shared entry would be lost.
mkdir role; printf '%s\n' 'data: {servers: []}' 'ccm: {resources: [file: [/srv/ntp.conf: {content: "{{ join(Data.servers, \" \") }}"}]]}' >role/manifest.yaml
echo 'data: {servers: [one.example.net]}' >common.yaml
manifest <<<'- apply: [role: {}]'
printf '%s\n' '  shared_data: [common.yaml, m.yaml]' data: "  servers: \"{{ concat(Data.servers ?? [], ['two.example.net']) }}\"" >>m.yaml
refuses 1 Data.servers; [ ! -e /srv/ntp.conf ] || fail "the file is written"
