# A template of 4.6 MB has a heading with one expression, and then a block list.
# Right: writing the file takes at most 16 MiB, which is room for two copies.
# Tier: system
. "$LIB/load.sh"
{ echo '# for {{ Facts.host.info.os }}'; blocked 125000; } >list.templ
echo "- file: [/srv/blocked: {content: \"{{ template('list.templ') }}\"}]" | manifest
small 'the first run' ccm apply m.yaml
[ "$(head -1 /srv/blocked)" = '# for linux' ] && [ "$(grep -c ads /srv/blocked)" = 125000 ] || fail "the file is wrong"
small 'a converged run' ccm apply m.yaml
verdict
