# Units of a service named app, for the real systemd.
. "$LIB/systemd.sh"

# app_unit [LINE...]: prints a unit that runs and can reload, with these further lines in [Service].
app_unit() { printf '%s\n' '[Service]' 'ExecStart=/bin/sleep infinity' 'ExecReload=/bin/true' "$@" '[Install]' 'WantedBy=multi-user.target'; }
main_pid() { systemctl show -P MainPID app; }
# shows_variables NAME: that service writes its variables to /srv/variables.
shows_variables() { unit "$1.service" '[Service]' 'ExecStart=/bin/sh -c "env >/srv/new; mv /srv/new /srv/variables; exec sleep infinity"'; }
# has_variable NAME=VALUE: that service must get this variable.
has_variable() {
    within 10 test -e /srv/variables || fail "the service has not run"
    grep -qxF -- "$1" /srv/variables || fail "the service gets '$(grep "^${1%%=*}=" /srv/variables)', not '$1'"
}
# runs_with NAME=VALUE: whether the process of app has that variable.
runs_with() { inside grep -qzx -- "$1" "/proc/$(main_pid)/environ"; }
