# A unit with `DynamicUser=` is running, and gets a static account of the same name.
# Right: the account is created, and the restarted unit uses it.
# Tier: slow
. "$LIB/app-unit.sh"
. "$LIB/directory-service.sh"
directory_account 5001
boot_systemd; app_unit DynamicUser=yes User=app >/etc/systemd/system/app.service; quietly systemctl start app
within 10 inside getent passwd app >/dev/null || fail "setup: no dynamic user"
manifest <<'END'
- user: [app: {system: true}]
- service: [app: {subscribe: ["user#app"]}]
END
applies; stable
is_static() { [ "$(inside stat -c %u:%g "/proc/$(main_pid)")" = "$(grep ^app: /etc/passwd | cut -d: -f3,4)" ]; }
within 10 is_static || fail "the unit keeps its dynamic account"
