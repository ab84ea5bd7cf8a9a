# A right manifest gets plain warnings about its inputs and from a role. The user adds the names that end them.
# Right: the run, the check and a rendered manifest are then quiet.
. "$LIB/slips.sh"
need jq
printf 'HOST=nas\nURL=https://${HOST}\n' >.env
echo 'data: {codes: {0042: a}}' >more.yaml
manifest role.yaml <<<'- file: [/srv/list: {content: a, control: {unless: Data.maintenance}}]'; echo 'data: {port: 1}' >>role.yaml
site() {
    manifest <<END
- file: [/srv/out: {content: "{{ Facts.host.info.hostname }} {{ lookup('facts.memory.virtual.total', 0) }}"}]
- file: [/srv/skipped: {content: x, control: {if: Environ.URL == "none"}}]
- hostname: [box$RANDOM: {}]
- apply: [role.yaml: {allow_warnings: [$2]}]
END
    printf '  allow_warnings: [%s]\n' "$1" >>m.yaml
}
run() { applies m.yaml --skip-facts memory --hiera more.yaml; }
site; run
for name in '[env-reference]' '[old-hostname]' '[skipped-fact]' '[changed-key]' '[missing-name]'; do warned "$name"; done
ends 0 ccm check m.yaml --json
has_text <(ccm check m.yaml --json 2>/dev/null | jq -r '.warnings[] | "\(.name) \(.file):\(.line)"') 'missing-name role.yaml:3'

site 'env-reference, old-hostname, skipped-fact, changed-key' missing-name
run; unwarned
ends 0 ccm check m.yaml --hiera more.yaml; lacks WARN
ends 0 ccm hiera parse m.yaml --hiera more.yaml; lacks WARN
ccm apply --render m.yaml >rendered.yaml || fail "not rendered"
applies rendered.yaml --hiera more.yaml; unwarned
sed -i 's/allow_warnings: \[missing-name\]/allow_warnings: missing-name/' m.yaml
refuses 1 'must be a list of names'
