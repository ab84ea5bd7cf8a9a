# Gives a service a generated password through `Environment`. It has `%h` and `%%`, which systemd replaces.
# Right: the service gets the password.
. "$LIB/app-unit.sh"
. "$LIB/secret-data.sh"
boot_systemd; shows_variables app
with_secrets '{password: "K%%x7%hq9"}' <<'END'
- file: [/etc/systemd/system/app.service.d/env.conf: {parents: true, into: ini, values: {Service: {Environment: "PASSWORD={{ Data.password }}"}}}]
- service: [app: {}]
END
applies; has_variable PASSWORD=K%%x7%hq9; stable
# A diff hides the password also with its doubled sign.
rm /etc/systemd/system/app.service.d/env.conf; sed -i 's/parents: true/mode: "0644"/' m.yaml
applies --noop --diff m.yaml; has_text <(grep -c hq9 out.txt) 0
