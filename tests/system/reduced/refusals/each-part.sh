# A reduced ccm is asked for each part that it lacks. In a manifest, the part is in a role after a resource that would change the machine.
# Right: ccm names the part, and changes nothing. Its version and its help say what is missing.
mkdir -p role/templates /etc/config; touch /etc/config/system role/a.jet
program=/files/early first='file: {name: /srv/changed, ensure: present, content: x}'
# lacks PART ARGUMENT...
lacks() {
    ends 1 $program "${@:2}"
    grep -qE "built without ([a-z]+, )*$1\b" out.txt || fail "$1 is not named: $(cat out.txt)"
    [ ! -e /srv/changed ] && [ ! -s /etc/config/system ] || fail "$1: the machine has changed"
    echo "$1" >>tested
}
# in_role PART RESOURCE
in_role() {
    printf -- '- %s\n' "$first" 'apply: {name: role}' | manifest
    manifest role/manifest.yaml <<<"- $2"
    lacks "$1" apply m.yaml
}
for type in archive cron exec group hostname line link module mount package scaffold swap sysctl timezone uci user; do
    in_role $type "$type: {name: x}"
done
file='name: /srv/x, ensure: present'
for format in ini json words; do in_role $format "file: {$file, into: $format, values: {a: b}}"; done
echo "{{ template('a.jet') }}" >role/a.templ
in_role jet "file: {$file, content: \"{{ template('a.templ') }}\"}"
grep -q 'role/manifest.yaml:3' out.txt || fail "no place: $(cat out.txt)"
in_role glob "file: {$file, each: \"{{ glob('*') }}\"}"
in_role ipaddr "file: {$file, content: \"{{ ipaddr('10.0.0.1/8', 2) }}\"}"
in_role gotmpl "scaffold: {$file, source: templates, engine: go}"
in_role goss "file: {$file, health_checks: [{goss_rules: {file: {/srv/x: {exists: true}}}}]}"
in_role commands "file: {$file, control: {if: \"succeeds('true')\"}}"
in_role reboots 'exec: {name: x, reboots: true, refreshonly: true}'
in_role http "file: {$file, source: 'http://127.0.0.1/x'}"
in_role nats "file: {$file, content: \"{{ kvGet('a', 'b') }}\"}"

manifest manifest.yaml <<<"- $first"; tar czf role/site.tgz manifest.yaml
in_role unpack 'apply: {name: site.tgz}'
lacks unpack apply role/site.tgz
lacks http apply http://127.0.0.1/manifest.yaml
echo age-encryption.org/v1 >key.age
lacks secrets apply --hiera key.age manifest.yaml
sed '1a\  secrets: [key.age]' manifest.yaml >secret.yaml; lacks secrets apply secret.yaml

$program --help >help.txt && grep -q 'is reduced' help.txt && grep -q '^  undo ' help.txt || fail "help: $(cat help.txt)"
for command in agent bundle capture check ensure hiera mesh session status; do
    lacks $command $command; lacks $command help $command
    exits 1 grep "^  $command " help.txt || fail "help lists $command"
done
$program apply --help >help.txt && exits 1 grep -e '^  --host' help.txt || fail "help lists --host"
lacks ensure ensure file /srv/changed --mode 0644
lacks select apply --select 'file#/srv/changed' manifest.yaml
exits 1 grep -e '^  --select' help.txt || fail "help lists --select"
lacks status info file /srv/x
lacks manual help manifest; lacks manual --completion-script-bash

program=/files/guest-network first='uci: {name: system.x, kind: system, options: {a: b}}'
in_role file "file: {$file}"

for program in /files/{early,guest-network}; do $program --version | sed 's/.* reduced, without //' | xargs -n 1; done | sort -u >all
sort -u tested | diff all - || fail "not every part is tested"
# Without the roles, the first resources do change the machine.
ends 2 /files/early apply --detailed-exitcodes manifest.yaml
manifest <<<"- $first"; ends 2 /files/guest-network apply --detailed-exitcodes m.yaml
