# The user mistypes a name, names too much, or captures again into a site that has been edited since.
# Right: exit code 1 with the cause, and nothing is written or replaced.
. "$LIB/capture.sh"
put /srv/app.conf 644 one
captures /srv/app.conf
[ ! -e site/secrets.yaml ] || fail "a site without secrets needs a file of secrets"
echo '# edited' >>site/manifest.yaml; before=$(state site)
ends 1 ccm capture -o site /srv/app.conf
[ "$(state site)" = "$before" ] || fail "the site was changed"
for name in /srv/app.cnof 'package#no-such-package' 'user#nosuch' nginx 'exec#ls'; do declines "$name" /srv/app.conf "$name"; done
declines 'ccm: error:'
declines /etc/config/wireless 'uci#wireless'
mkfifo /srv/pipe; declines '/srv/pipe is a special file' /srv/pipe
mkdir /srv/many; touch /srv/many/{1..1100}
declines /srv/many /srv/many
mkdir small; mount -t tmpfs -o size=16k none small; seq 20000 >/srv/long
ends 1 ccm capture -o small/site /srv/app.conf /srv/long
grep -qi 'no space' out.txt && [ -z "$(ls -A small)" ] || fail "on a full disk: $(cat out.txt; ls -A small)"
