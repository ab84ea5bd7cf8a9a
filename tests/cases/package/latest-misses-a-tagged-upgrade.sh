# The user has installed `tool@testing`, and wants `latest`. That repository gets a new version, which `apk upgrade` would install.
# Right: ccm installs it, and the tag stays in /etc/apk/world.
. "$LIB/apk-mirror.sh"
real_apk; offer main other 1-r0; offer testing tool 1-r0
printf '%s\n' "$WEB/main" "@testing $WEB/testing" >/etc/apk/repositories
by_hand add -U tool@testing; offer testing tool 2-r0
manifest <<<'- package: [tool: {ensure: latest, refresh: 0s}]'
applies; has_version tool 2-r0
grep -qx tool@testing /etc/apk/world || fail "the world is $(cat /etc/apk/world)"
stable
