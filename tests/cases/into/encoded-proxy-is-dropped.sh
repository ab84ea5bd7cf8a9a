# Gives a service a proxy whose user name has `%40`. systemd drops such a line.
# Right: the service gets the address.
. "$LIB/app-unit.sh"
boot_systemd; shows_variables app
manifest <<'END'
- file: [/etc/systemd/system/app.service.d/proxy.conf: {parents: true, into: ini, values: {Service: {Environment: "HTTPS_PROXY=http://app%40site@proxy:3128"}}}]
- service: [app: {}]
END
applies; has_variable HTTPS_PROXY=http://app%40site@proxy:3128; stable
