# The call for a second partition starts while the first is mounted for reading.
# Right: it waits for its turn, and its bundle is applied.
. "$LIB/stick.sh"
mkdir /srv/sticks/sdb; echo PK >/srv/sticks/sdb/site.ccm.zip; bundle 1
echo 'until [ -e /case/go ]; do sleep 0.1; done' >on-reading
echo 'touch /case/go; sleep 0.1' >on-sleep-1
sh $SCRIPT /dev/sdb >first.txt 2>&1 &
within 30 test -s signals || fail "setup: the first stick is not read"
ends 0 sh $SCRIPT /dev/sda; wait
has_result 'OK: version 1 '
