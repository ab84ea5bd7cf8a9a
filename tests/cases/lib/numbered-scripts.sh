# Numbered init scripts without `status`, as Buildroot's manual advises, and their daemons.
. "$LIB/init-scripts.sh"
need start-stop-daemon pgrep

# script FILE NAME PROGRAM MINUTES: writes such a script. Its daemon is a copy of sleep, so MINUTES tells one script's process from another's.
script() {
    [ -e "/usr/sbin/$3" ] || cp /usr/bin/sleep "/usr/sbin/$3"
    program "$1" <<END
DAEMON=/usr/sbin/$3
PIDFILE=/run/$2.pid
case \$1 in
    start) start-stop-daemon --start --quiet --background --make-pidfile --pidfile \$PIDFILE --exec \$DAEMON -- ${4}m ;;
    stop) start-stop-daemon --stop --quiet --pidfile \$PIDFILE; rm -f \$PIDFILE ;;
    restart) \$0 stop; sleep 1; \$0 start ;;
    *) exit 1 ;;
esac
END
}
# settle: waits until each process that start-stop-daemon has forked has become its daemon.
settle() { within 10 exits 1 pgrep -x start-stop-daem >/dev/null 2>&1 || fail "a daemon is still starting"; }
# runs PROGRAM MINUTES: whether that daemon lives.
runs() { settle; pgrep -fx "/usr/sbin/$1 ${2}m" >/dev/null; }
# boot: starts the numbered scripts.
boot() { local each; for each in /etc/init.d/S??*; do [ ! -f "$each" ] || "$each" start; done; settle; }
