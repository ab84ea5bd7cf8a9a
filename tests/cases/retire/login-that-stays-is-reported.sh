# A site drops bob's key, but a skipped resource or a missing role may still name it, or only a part of its file is still managed.
# Right: each run names the login that stays open. The key goes as soon as nothing may name it.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins
ann=$(public_key ann); bob=$(public_key bob); keys=/root/.ssh/authorized_keys
skipped="control: {if: \"fileExists('/opt/missing')\"}"
only_ann="- user: [root: {authorized_keys: [$ann]}]"
# holds GRANT HOLDER TEXT...: after a revision with GRANT, one with HOLDER warns with these texts.
holds() {
    revision <<<"$1"; applies
    revision <<<"$2"; applies; reports "${@:3}"; lets_in root bob
    revision <<<"$only_ann"; applies; keeps_out root bob
}
both="- user: [root: {authorized_keys: [$ann, $bob]}]"
holds "$both" "- user: [root: {authorized_keys: [$ann], only_keys: true, $skipped}]" user#root 'was skipped'
holds "$both" "$only_ann
- apply: [/opt/missing: {$skipped}]" 'cannot be read' 'logins stay: user#root'
holds "$only_ann
- line: [bob: {path: $keys, line: $bob}]" "$only_ann
- line: [vendor: {path: $keys, line: \"{{ file('/opt/missing') }}\", $skipped}]" line#bob 'was skipped'

rm $keys
revision <<<"- file: [$keys: {content: \"$ann\\n$bob\\n\", mode: '0600'}]"; applies
revision <<<"$only_ann"; applies; reports "file#$keys" 'only a part of it'
