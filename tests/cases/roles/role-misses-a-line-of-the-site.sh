# The site sets a line in a daemon's file. A later role sets another line there, and reloads the daemon when that file changes.
# Right: the daemon is reloaded. A path means the same file in every role.
mkdir -p site/ssh
printf 'PasswordAuthentication yes\nX11Forwarding no\n' >/srv/daemon.conf
manifest site/ssh/manifest.yaml <<'END'
- line: [/srv/daemon.conf: {line: X11Forwarding no}]
- exec: [touch /run/reloaded: {refreshonly: true, subscribe: ["line#/srv/daemon.conf"]}]
END
manifest site/manifest.yaml <<'END'
- line: [/srv/daemon.conf: {line: PasswordAuthentication no, pattern: ^PasswordAuthentication}]
- apply: [ssh: {}]
END
applies site
[ -e /run/reloaded ] || fail "the file has changed, and the daemon was not reloaded"
