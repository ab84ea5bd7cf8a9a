# Starts a script that only applies settings, and a daemon that ends after it was seen running.
# Right: the first runs once, the second fails.
. "$LIB/services.sh"
need start-stop-daemon
sysv_script K20lamps 'echo ran >>/case/count' :
one_service 'lamps: {provider: sysv, enable: true}'
applies; stable
[ "$(cat count)" = ran ] || fail "the job did not run once"
sysv_script K50web 'start-stop-daemon -S -b -m -p /run/web.pid -x /bin/sleep -- 9999; until [ -s /run/web.pid ]; do sleep 0.05; done' :
echo 'pid=$(cat /run/web.pid); kill -KILL $pid && while [ -e /proc/$pid ]; do sleep 0.05; done' >crash
one_service 'web: {provider: sysv, enable: true, health_checks: [command: sh /case/crash]}'
fails_with dead
