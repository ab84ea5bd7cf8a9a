# A tagged repository has a newer version of a package that the user takes from the main one.
# Right: `latest` installs the main version, and is then stable.
# Tier: slow
. "$LIB/apk-mirror.sh"
real_apk; offer main tool 1-r0; offer testing tool 2-r0
printf '%s\n' "$WEB/main" "@testing $WEB/testing" >/etc/apk/repositories
manifest <<<'- package: [tool: {ensure: latest}]'
applies; has_version tool 1-r0; stable
