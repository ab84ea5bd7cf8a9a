# The user changes /etc/conf.d/syslog on Alpine, and lets syslog subscribe. crond needs a logger, so OpenRC restarts it too.
# Right: crond is started afterwards, as after a restart by hand.
. "$LIB/alpine.sh"
openrc syslog crond:syslog
manifest <<'END'
- file: [/etc/conf.d/syslog: {content: "SYSLOGD_OPTS=-t\n", parents: true}]
- service: [syslog: {provider: openrc, subscribe: ["file#/etc/conf.d/syslog"]}]
END
applies; grep -q 'service#syslog refreshed' out.txt || fail "no restart"
within 5 is_started crond || fail "crond stays in $(cat /run/rc/crond)"
