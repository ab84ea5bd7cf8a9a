# A service subscribes to line#PATH. A second line of that file has a label and `path`, as in docs/reference/line.md.
# Right: the command runs once.
. "$LIB/counted.sh"
printf 'port 22\npasswords yes\n' >/srv/app.conf
strict <<'END'
- line:
    - /srv/app.conf: {line: port 22}
    - no passwords: {path: /srv/app.conf, pattern: ^passwords, line: passwords no}
- exec:
    - echo x >>/srv/refreshed: {provider: shell, refreshonly: true, subscribe: ["line#/srv/app.conf"]}
END
applies; stable; has_text /srv/refreshed x
