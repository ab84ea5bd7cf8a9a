# With the manual's `runcmd`, the server answers, a resource fails, and another command follows in `runcmd`.
# Right: the site runs once, the later command runs, and the script fails.
. "$LIB/late-server.sh"
manifest <<<'- exec: [once: {provider: shell, command: "echo ran >>/srv/log; false"}]'
runcmd; serve_after 0; listens 8080; echo 'touch /srv/later' >>runcmd.sh
ends 1 sh runcmd.sh
has_text /srv/log ran; [ -e /srv/later ] || fail "the later command has not run"
