# One variable has a typed `%i` and a secret. Another secret has its percent sign doubled already.
# Right: systemd replaces the first, and halves the second.
. "$LIB/app-unit.sh"
. "$LIB/secret-data.sh"
boot_systemd; shows_variables app@
with_secrets '{password: correct-horse, token: "Kx7%%hq9"}' <<'END'
- file:
    - /etc/systemd/system/app@.service.d/env.conf:
        parents: true
        into: ini
        values: {Service: {Environment: ["LOGIN=%i:{{ Data.password }}", "TOKEN={{ Data.token }}"]}}
- service: [app@blue: {}]
END
applies; has_variable LOGIN=blue:correct-horse; has_variable TOKEN=Kx7%hq9; stable
