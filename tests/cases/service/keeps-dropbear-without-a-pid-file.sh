# A vendor's script runs Dropbear without a pid file, and stops it by name.
# Right: Dropbear counts as running.
. "$LIB/init-scripts.sh"
scripts_only; dropbear_script /etc/init.d/S50dropbear; rm /var/run/dropbear.pid
program /etc/init.d/S50dropbear <<<'case $1 in start) dropbear -p 127.0.0.1:2222 -P /dev/null ;; stop) killall dropbear ;; *) exit 1 ;; esac'
manifest <<<'- service: [dropbear: {ensure: running}]'
stable
