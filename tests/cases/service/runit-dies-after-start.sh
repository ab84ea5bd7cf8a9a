# Starts a daemon that ends after it was seen running, and that runit starts again.
# Right: the run fails.
. "$LIB/services.sh"
runit_service web 'until rm /case/die 2>/dev/null; do sleep 0.05; done; exit 1'; touch /etc/sv/web/down
runsv /etc/sv/web >/dev/null 2>&1 &
within 3 test -e /etc/sv/web/supervise/ok
echo 'old=$(cat /etc/sv/web/supervise/pid); touch /case/die; while sv status /etc/sv/web | grep -q "(pid $old)"; do sleep 0.05; done' >crash
one_service 'web: {provider: runit, health_checks: [command: sh /case/crash]}'
fails_with 'service#web failed.*stopped again'
