# A package from the main repository gets a tag in the manifest. The cache lists a package that came from a file.
# Right: apk takes the tagged version, the list survives the fetch, and the tagged name also removes the package.
. "$LIB/apk-mirror.sh"
real_apk; with_cache; offer main tool 1-r0; offer testing tool 2-r0; offer local own 1-r0
printf '%s\n' "$WEB/main" "@testing $WEB/testing" >/etc/apk/repositories
by_hand add -U tool /srv/local/*/own-1-r0.apk
manifest <<<'- package: [tool@testing]'
applies; has_version tool 2-r0; stable
offer main other 1-r0
manifest <<<'- package: [tool@testing: {ensure: latest, refresh: 0s}]'
stable; grep -qx P:own /etc/apk/cache/installed || fail "the next boot lacks the package from the file"
manifest <<<'- package: [tool@testing: {ensure: absent}]'
applies; has_version tool ''; stable
