# A selected role upgrades all packages. A later role has some of them, and their subscribers.
# Right: the same refreshes as in a whole run are named and follow in the next run: those of an upgraded package with `latest`.
# Tier: slow
. "$LIB/apt.sh"
empty_apt
offer() { for name in "${@:2}"; do deb main "$name" "$1"; done; publish main; rm -f /var/lib/apt/lists/*Packages*; quietly apt-get update; }
subscriber() { echo "- exec: [$1: {command: 'echo $1 >>/srv/ran', provider: shell, refreshonly: true, subscribe: ['$2']}]"; }
ran() { [ "$(xargs </srv/ran)" = "$1" ] || fail "'$(xargs </srv/ran)' have run, not '$1'"; : >/srv/ran; }
manifest updates.yaml <<<'- package: ["*": {ensure: latest}]'
{
    echo '- package: [server: {ensure: latest}, tool: {ensure: present}, idle: {ensure: latest}, gone: {ensure: absent}]'
    for name in server tool idle gone; do subscriber $name package#$name; done
} | manifest web.yaml
{ echo '- apply: [updates.yaml: {}, web.yaml: {}]'; subscriber top package#server; } | manifest
offer 1 server tool idle; applies; ran 'server tool idle top'
offer 2 server tool; applies; ran 'server top'
offer 3 server tool; applies m.yaml --select updates.yaml --select 'exec#top'; ran top
installed server 3 || fail "the package is not upgraded"
grep -q 'exec#server is not selected' out.txt || fail "the waiting refresh is not named"
applies; ran server; stable
