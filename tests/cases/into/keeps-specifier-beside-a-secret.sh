# One variable has a typed `%i` and a secret. The manifest doubles the percent signs of two other secrets itself.
# Right: systemd replaces the first, and the others arrive whole.
. "$LIB/app-unit.sh"
. "$LIB/secret-data.sh"
boot_systemd; shows_variables app@
with_secrets '{password: correct-horse, token: "Kx7%hq9", last: "Kx7hq9%"}' <<'END'
- file:
    - /etc/systemd/system/app@.service.d/env.conf:
        parents: true
        into: ini
        values: {Service: {Environment: ["LOGIN=%i:{{ Data.password }}", "TOKEN={{ replace(Data.token, '%', '%%') }}", "LAST={{ replace(Data.last, '%', '%%') }}"]}}
- service: [app@blue: {}]
END
applies; has_variable LOGIN=blue:correct-horse; has_variable TOKEN=Kx7%hq9; has_variable LAST=Kx7hq9%; stable
