# A service is reloaded for its configuration, like nginx in the cookbook. It also subscribes to its drop-in, which then changes.
# Right: the process runs with the new drop-in, however the subscription names it. Only a restart does that.
# Tier: slow
. "$LIB/app-unit.sh"
boot_systemd
app_unit >/lib/systemd/system/app.service
DIR=/etc/systemd/system/app.service.d; mkdir $DIR units
site() { printf '%s\n' "- $1" "- service: [app: {on_change: reload, subscribe: ['$2']}]" | manifest; }
workers() { printf '[Service]\nEnvironment=WORKERS=%s\n' "$1" >units/site.conf; }
has_workers() { applies; within 10 runs_with "WORKERS=$1" || fail "the old process goes on after: $(grep 'service#app' out.txt)"; }

site "file: [$DIR/site.conf: {source: units/site.conf}]" "file#$DIR/*"
workers 1; has_workers 1
workers 2; applies --noop m.yaml; grep -q 'have restarted' out.txt || fail "the dry run predicts no restart"
has_workers 2; stable
site "line: [$DIR/site.conf: {line: Environment=WORKERS=3, pattern: ^Environment}]" "file#$DIR/site.conf"
has_workers 3
manifest role.yaml <<<"- file: [$DIR/site.conf: {source: units/site.conf}]"
site 'apply: [role.yaml: {}]' apply#role.yaml
workers 4; has_workers 4

# A copy restarts the service only if the drop-in is among its changes.
mkdir -p tree/systemd/system/app.service.d; workers 5; cp units/site.conf tree/systemd/system/app.service.d/
site 'file: [/etc: {ensure: directory, source: tree, recurse: true}]' 'file#/etc/*'
applies --noop m.yaml; grep -q 'have restarted' out.txt || fail "the dry run of a copy predicts no restart"
has_workers 5; before=$(main_pid)
echo 'port 443' >tree/app.conf; applies
grep -q "app refreshed" out.txt && [ "$(main_pid)" = "$before" ] || fail "no reload, or a restart"

# The run that changes the drop-in ends before the service.
site "file: [$DIR/site.conf: {source: units/site.conf}]" "file#$DIR/*"
workers 6; applies --select "file#$DIR/site.conf" m.yaml; has_workers 6

site "file: [$DIR/site.conf: {ensure: absent}]" "file#$DIR/*"
applies; exits 1 runs_with WORKERS=6 || fail "the process keeps a removed drop-in"
