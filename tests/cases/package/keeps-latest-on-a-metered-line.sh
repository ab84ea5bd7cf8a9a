# The lists are a month old, and one source is gone. `latest` is applied with a file, then in a trial, and then three times.
# Right: neither the file nor the trial asks the mirror, and only the first of the three runs may.
# Tier: slow
. "$LIB/apt-mirror.sh"
mirror; offer tool 1; by_hand tool; echo "deb [trusted=yes] $WEB/gone ./" >>/etc/apt/sources.list; date_lists '-30 days'
is_quiet() { [ ! -s /run/requests ] || fail "$1 asks the mirror"; }
: >/run/requests; cp /srv/debs/tool.deb .
manifest <<<'- package: [tool: {ensure: latest, source: tool.deb}]'; stable; is_quiet 'a file'
manifest <<<'- package: [tool: {ensure: latest}]'; stable m.yaml --confirm-within 10m --allow-irreversible; is_quiet 'a trial'
stable; : >/run/requests; stable; stable; is_quiet 'each run'
