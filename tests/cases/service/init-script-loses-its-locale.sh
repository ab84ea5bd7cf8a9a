# Starts and restarts a daemon whose init script sets LANG.
# Right: the daemon has that locale, as after a boot.
. "$LIB/init-scripts.sh"
scripts_only
program /etc/init.d/app <<'EOF'
export LANG=C.UTF-8
case $1 in
start | restart) locale charmap >/srv/$1 ;;
status) test -e /srv/start ;;
esac
EOF
manifest <<<'- service: [app: {}]'
applies; has_text /srv/start UTF-8
changes app app.conf; applies; has_text /srv/restart UTF-8
