# The secrets have a list. The caller empties the role's default, says `lists: join`, or shares a list.
# Right: each run succeeds.
. "$LIB/one-role.sh"
. "$LIB/secret-data.sh"
role '{tokens: [changeme]}' "{{ join(Data.tokens, ' ') }}"; echo 'data: {tokens: [public]}' >all.yaml
# gives PROPERTIES LINE TEXT: the call has these properties, `ccm` has that further line, and the role must write that text.
gives() { with_secrets '{tokens: [real-token-1]}' <<<"- apply: [role: {$1}]"; echo "  $2" >>m.yaml; applies; has_text /srv/out "$3"; }
gives 'lists: replace, data: {tokens: []}' '' real-token-1
gives 'lists: join' '' 'changeme real-token-1'
gives '' 'shared_data: [all.yaml]' 'public real-token-1'
