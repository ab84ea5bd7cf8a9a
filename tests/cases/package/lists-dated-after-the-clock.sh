# A board without a battery starts with a date before that of its lists and sources. Its mirror is down, or has a security update.
# Right: `latest`, `refresh` and "*" fetch the lists once, and do not fail without the mirror. A minute ahead is no reason, and neither is `present`.
# Tier: slow
. "$LIB/apt-mirror.sh"
. "$LIB/slips.sh"
: >/var/lib/dpkg/status; mirror; offer tool 1; by_hand tool
# The files of the lists have the mirror's dates.
late_clock() { date_lists '-1 day'; touch -d '+200 days' /var/lib/apt/lists{,/partial}; touch -d '+199 days' /etc/apt/sources.list; rm -rf /var/lib/ccm; }
is_quiet() { : >/run/requests; stable; [ ! -s /run/requests ] || fail "$1 asks the mirror"; }
manifest <<<'- package: [tool: {ensure: latest}]'; touch -d '+1 minute' /var/lib/apt/lists; is_quiet 'a minute'
manifest <<<'- package: [tool]'; late_clock; is_quiet present
version=1
for entry in 'tool: {ensure: latest}' 'tool: {ensure: latest, refresh: 1h}' '"*": {ensure: latest}'; do
    offer tool $((++version)); late_clock; manifest <<<"- package: [$entry]"
    applies; unwarned; [ "$(version_of tool)" = $version ] || fail "$entry leaves version $(version_of tool)"
    is_quiet "the second run of $entry"
done
stop_serving; late_clock; stable; warned 'lists may be old'
