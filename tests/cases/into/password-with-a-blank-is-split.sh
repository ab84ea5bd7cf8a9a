# A password for `Environment` looks like two variables. Other secrets are meant as several.
# Right: the service gets each as it is meant.
. "$LIB/app-unit.sh"
. "$LIB/secret-data.sh"
boot_systemd; shows_variables app
with_secrets '{password: "ab=c d=ef", both: "A=one B=two", more: "D=four E=five"}' <<'END'
- file:
    - /etc/systemd/system/app.service.d/env.conf:
        parents: true
        into: ini
        values: {Service: {Environment: ["P={{ Data.password }}", "{{ Data.both }}", "C=3 {{ Data.more }}"]}}
- service: [app: {}]
END
applies; for variable in 'P=ab=c d=ef' A=one B=two C=3 E=five; do has_variable "$variable"; done; stable
