# A broken server sends one byte every five seconds.
# Right: the resource fails, and the run goes on.
# Tier: system
. "$LIB/downloads.sh"
mkdir -p www/cgi-bin; web
printf '%s\n' '#!/bin/sh' "printf 'Content-Length: 99999\r\n\r\n'" 'while echo; do sleep 5; done' >www/cgi-bin/app; chmod +x www/cgi-bin/app
manifest <<<"- file: [/srv/app: {ensure: present, source: '$WEB/cgi-bin/app'}, /srv/later: {ensure: present}]"
refuses 4 'bytes were received'
[ -e /srv/later ] && [ ! -e /srv/app ] || fail "wrong files"
