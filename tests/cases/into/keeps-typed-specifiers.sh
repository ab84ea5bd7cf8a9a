# Uses `%i` on purpose in `Environment`, and writes a percent sign as `%%`.
# Right: systemd replaces the first, and halves the second.
. "$LIB/app-unit.sh"
boot_systemd; shows_variables app@
manifest <<'END'
- file: [/etc/systemd/system/app@.service.d/env.conf: {parents: true, into: ini, values: {Service: {Environment: ["NAME=%i", "LOGIN=app%%40site"]}}}]
- service: [app@blue: {}]
END
applies; has_variable NAME=blue; has_variable LOGIN=app%40site; stable
