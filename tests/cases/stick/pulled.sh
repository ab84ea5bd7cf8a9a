# The technician pulls the stick during the run, or swaps it for another. Then the script is killed during a run.
# Right: the run is finished, each stick gets only its own result, and the next call goes on.
. "$LIB/stick.sh"
bundle 1
echo 'mv /srv/sticks/sda /srv/pulled' >on-applying
plug 'reading applying OK'; has_text /etc/site 1
rm on-applying; mv /srv/pulled /srv/sticks/sda
plug 'reading writing OK'; has_result 'OK: version 1 '

bundle 2; echo 'echo foreign >/srv/sticks/sda/site.ccm' >on-applying
plug 'reading applying reading writing REFUSED'; has_result REFUSED
[ "$(ls /srv/sticks/sda/results | wc -l)" = 1 ] || fail "a foreign stick gets the status"

bundle 4; mv /srv/sticks/sda/site.ccm next.ccm
bundle 3; echo 'cp /case/next.ccm /srv/sticks/sda/site.ccm' >on-applying
plug 'reading applying reading applying reading writing OK'; has_result 'OK: version 4 '
rm on-applying

bundle 5 "- exec: [{'touch /case/running; until [ -e /case/go ]; do sleep 0.1; done': {provider: shell}}]"
setsid sh $SCRIPT /dev/sda >out.txt 2>&1 &
within 30 test -e running || fail "no run: $(cat out.txt)"
kill -KILL -- -$!; wait $!; touch go
boot 'applying idle'; has_text /etc/site 5
[ -z "$(ls $STORE/tmp)" ] || fail "unpacked files stay: $(ls $STORE/tmp)"
has_runs '1 2 3 4 5 5'
