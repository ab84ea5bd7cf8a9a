# On Yocto, the administrator has switched a vendor's service off. It has no pid file, and subscribes with `ensure: unmanaged`.
# Right: the changed file does not start it.
. "$LIB/init-scripts.sh"
yocto; program /usr/bin/tunnel <<<'touch /run/started'
program /etc/init.d/tunnel <<<'case $1 in start | restart) tunnel ;; stop) tunnel --quit ;; *) exit 1 ;; esac'
manifest <<'END'
- file: [/etc/tunnel.conf: {content: new}]
- service: [tunnel: {ensure: unmanaged, subscribe: ["file#/etc/tunnel.conf"]}]
END
applies; grep -qx new /etc/tunnel.conf && [ ! -e /run/started ] || fail "the service is started"
