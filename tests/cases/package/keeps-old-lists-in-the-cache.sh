# The lists in /etc/apk/cache are two days old, but other files there are new.
# Right: `latest` fetches the lists, and finds the new version.
# Tier: slow
. "$LIB/apk-mirror.sh"
real_apk; with_cache; offer main tool 1-r0; echo "$WEB/main" >/etc/apk/repositories; by_hand add -U tool
touch -d '3 days ago' /etc/apk/repositories; touch -d '2 days ago' /etc/apk/cache/APKINDEX*; touch /etc/apk/cache/installed
offer main tool 2-r0
manifest <<<'- package: [tool: {ensure: latest, refresh: 24h}]'
applies; has_version tool 2-r0
