# Stops and starts daemons whose scripts do not use procd.
# Right: both work, whether the script names a pid file or not.
. "$LIB/services.sh"
fake_procd
# The scripts return when their daemon has started or ended.
printf '#!/bin/sh\nuntil [ "$(pgrep -cfx "sleep 900")" = "$1" ]; do sleep 0.05; done\n' | install /dev/stdin /usr/local/bin/daemons
script known 'start() { sleep 900 >/dev/null 2>&1 & echo $! >/run/one.pid; daemons 1; }' 'stop() { kill $(cat /run/one.pid); daemons 0; }'
script unknown 'start() { sleep 900 >/dev/null 2>&1 & daemons 1; }' 'stop() { pkill -fx "sleep 900"; daemons 0; }'
for name in known unknown; do
    /etc/init.d/$name start
    for ensure in stopped running stopped; do
        one_service "$name: {ensure: $ensure}"
        applies; stable
        [ "$(runs 'sleep 900' && echo running || echo stopped)" = $ensure ] || fail "$name is not $ensure"
    done
done
