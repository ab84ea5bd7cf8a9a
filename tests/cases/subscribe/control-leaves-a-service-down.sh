# A subscriber stops a service, a later resource starts it, and then that resource's `control` becomes false.
# Right: after the second refresh, the service is started again.
install /dev/null /etc/init.d/rcS; install /dev/stdin /etc/init.d/app <<'END'
#!/bin/sh
case $1 in start | restart) touch /run/app ;; stop) rm -f /run/app ;; status) [ -e /run/app ] || exit 3 ;; esac
END
mkdir /srv/app
manifest <<'END'
- file: [/srv/app/version: {content: "2"}]
- exec: [/etc/init.d/app stop: {refreshonly: true, subscribe: ['file#/srv/app/*']}]
- service: [app: {provider: sysv, control: {unless: "fileExists('/srv/app/installed')"}}]
- file: [/srv/app/installed: {content: x}]
END
applies; [ -e /run/app ] || fail "the service is down"
