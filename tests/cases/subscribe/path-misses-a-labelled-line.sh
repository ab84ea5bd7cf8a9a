# A service subscribes to line#PATH. A second line of that file has a label and `path`, as in docs/reference/line.md.
# Right: a plain warning names the subscription to add. With it, the command runs, and nothing warns.
. "$LIB/counted.sh"
printf 'port 22\npasswords yes\n' >/srv/app.conf
strict <<'END'
- line:
    - /srv/app.conf: {line: port 22}
    - no passwords: {path: /srv/app.conf, pattern: ^passwords, line: passwords no}
- exec:
    - echo x >>/srv/refreshed: {provider: shell, refreshonly: true, subscribe: ["line#/srv/app.conf"]}
END
warns() { grep level=WARN out.txt | grep -i subscri | grep -qF 'line#no passwords'; }
applies; warns || fail "the run is silent"
sed -i 's/passwords no/passwords yes/' /srv/app.conf; sed -i 's/subscribe: \[/&"line#no passwords", /' m.yaml
applies; ! warns || fail "a needless warning"
has_text /srv/refreshed x
