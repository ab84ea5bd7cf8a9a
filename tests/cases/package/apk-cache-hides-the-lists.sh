# The link /etc/apk/cache leads to the card, as on a diskless Alpine, so apk keeps its lists there. The user runs `latest` twice.
# Right: the second run fetches no lists, since they are younger than `refresh`.
. "$LIB/apk-mirror.sh"
real_apk; with_cache; offer main tool 1-r0; echo "$WEB/main" >/etc/apk/repositories; touch -d '1 hour ago' /etc/apk/repositories
manifest <<<'- package: [tool: {ensure: latest, refresh: 24h}]'
applies; has_version tool 1-r0
: >/run/requests; stable
! grep -q APKINDEX /run/requests || fail "the lists were fetched again"
