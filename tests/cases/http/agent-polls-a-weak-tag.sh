# An agent polls a tarball whose server sends a weak ETag and no date, as Gitea does for the archive of a branch.
# Right: each poll downloads the site, and the manual says that its figures need a strong ETag or a date.
. "$LIB/downloads.sh"
need python3
python3 "$DATA/weak-tags.py" >ranges.txt 2>web.log &
manifest manifest.yaml <<<'- file: [/srv/app: {ensure: present, content: a}]'; tar czf www/site.tgz manifest.yaml
listens 8080; echo "manifests: [$WEB/site.tgz]" >agent.yaml
ccm agent --config agent.yaml 2>agent.log &
within 30 test -e /srv/app || fail "nothing is applied: $(cat agent.log)"
ends 0 ccm agent run --config agent.yaml
[ "$(grep -c '" 200 ' web.log)" -ge 2 ] || fail "a weak tag saves the download, so correct the manual"
grep -q 'strong `ETag`' /checkout/docs/fleet/slow-lines.md || fail "the manual promises too little traffic"
