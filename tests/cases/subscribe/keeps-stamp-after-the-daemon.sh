# A command prepares the running daemon once, and leaves a stamp in the daemon's folder. Another `creates` is a download that a `file` removes.
# Right: a strict run accepts this, and the daemon is restarted once.
. "$LIB/strict.sh"
strict <<'EOF'
- file: [/etc/app/app.conf: {content: a, parents: true}]
- exec:
    - restart: {provider: shell, command: echo x >>/run/restarts, refreshonly: true, subscribe: ["file#/etc/app/*"]}
    - touch /etc/app/.seeded: {creates: /etc/app/.seeded}
    - touch /srv/setup.sh: {creates: /srv/setup.sh, unless: test -e /etc/app/.done}
    - touch /etc/app/.done: {creates: /etc/app/.done}
- file: [/srv/setup.sh: {ensure: absent}]
EOF
applies; stable; [ "$(wc -l </run/restarts)" = 1 ] || fail "restarted again"
