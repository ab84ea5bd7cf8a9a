# The user made an account with `useradd -r` for a program in /opt, and captures that folder. A rebuild would stop at "unknown user".
# Right: the capture suggests user#sensor, as it does for other accounts.
. "$LIB/capture.sh"
useradd -r sensor; install -d -o sensor -g sensor /opt/sensor
captures /opt/sensor
grep -q 'add user#sensor' said.txt || fail "no warning"

rm -r site; install -D -o sensor /dev/null /srv/sensor/settings
captures /srv/sensor
grep -q 'add user#sensor' said.txt || fail "no warning for a file in /srv"

rm -r site; captures /opt/sensor /srv/sensor user#sensor
! grep 'add user#' said.txt || fail "the warning stays"
userdel sensor; rm -r /opt/sensor /srv/sensor
applies site
[ "$(stat -c %U /opt/sensor)" = sensor ] || fail "the rebuilt folder has another owner"
