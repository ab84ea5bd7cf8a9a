# The stick with the site that hangs is still in, and is read first. The repair is on a second stick.
# Right: only the repair runs, and each stick gets its own result.
. "$LIB/stick.sh"
hang_in 1; bundle_at sdb/site.ccm 2
echo 'until [ -e /case/go ] || ls /run/ccm-stick.waiting.*; do sleep 0.1; done; touch /case/go' >on-reading
sh $SCRIPT /dev/sda >first.txt 2>&1 &
within 30 test -s signals || fail "setup: the first stick is not read"
sh $SCRIPT /dev/sdb >second.txt 2>&1 &
within 30 grep -qs '^OK: version 2 ' -r /srv/sticks/sdb/results || fail "the signals are: $(xargs <signals)"
wait; has_result 'REFUSED: version 1 is not newer'; has_runs '1 2'
