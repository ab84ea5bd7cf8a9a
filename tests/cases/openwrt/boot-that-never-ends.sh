# A script of the boot never returns: in a container of this machine, early on the machine itself, and rc.local under LXC.
# Right: a service starts with the run. Only the last run waits, for a limited time.
# Evidence: lxcfs shows the uptime of the container in /proc/uptime, and leaves /proc/PID/stat as it is.
# Tier: system
. "$LIB/openwrt.sh"
need unshare
router
script hangs 50 'boot() { touch /case/hangs; sleep 600; }'
script 'done' 95 'boot() { touch /case/hangs; sleep 600; }'
script web 98 USE_PROCD=1 'start_service() {' procd_open_instance 'procd_set_param command web' '}'
manifest <<<'- service: [web: {}]'
hang() { "$@" >/dev/null 2>&1 & within 5 rm hangs 2>/dev/null || fail "setup: no script runs"; }
starts() { applies; test -e /run/procd/web/up || fail "$1: the service is left to the boot"; /etc/init.d/web stop; }

hang unshare --pid --fork --kill-child sh -c 'exec /etc/rc.d/S50hangs boot'
starts container; kill -9 $!

hang /etc/rc.d/S50hangs boot
echo "$(($(cut -d. -f1 /proc/uptime) + 400)).00 0.00" >uptime; mount --bind uptime /proc/uptime
starts "400 seconds later"; kill -9 $!

hang /etc/rc.d/S95done boot
echo '1.00 0.00' >uptime
ends 0 timeout 50 ccm apply m.yaml
