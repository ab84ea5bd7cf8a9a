# A user removes stray files with a star and with brackets in their names.
# Right: only those files are removed. Brackets are ordinary characters, and give no warning.
# Once only the pattern matches, the resource fails, unless it allows the literal star.
. "$LIB/slips.sh"
touch '/srv/*.log' /srv/app.log '/srv/[id].js'
echo '- file: ["/srv/*.log": {ensure: absent}]' | manifest
applies; refuses 4 '[literal-wildcard]'
echo '- file: ["/srv/*.log": {ensure: absent, allow_warnings: [literal-wildcard]}]' | manifest
stable; lacks level=WARN
[ ! -e '/srv/*.log' ] && [ -e /srv/app.log ] || fail "the wrong file is gone"
echo '- file: ["/srv/[id].js": {ensure: absent}]' | manifest
applies && stable; lacks level=WARN
[ ! -e '/srv/[id].js' ] || fail "the file with brackets stays"
