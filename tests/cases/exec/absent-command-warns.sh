# The user retires a program, and gives `ensure: absent` to its folder and to the command that installs it.
# Right: the run stops, since `absent` does not stop a command. With the name allowed, the command runs.
manifest <<'END'
- file:
    - /srv/app: {ensure: absent, force: true}
- exec:
    - install: {command: mkdir /srv/app, creates: /srv/app, ensure: absent}
END
mkdir /srv/app; touch /srv/app/old
ends 1 ccm check m.yaml; grep -q absent-command out.txt || fail "the check is silent: $(tail -1 out.txt)"
refuses 1 'does not stop a command'; [ -e /srv/app/old ] || fail "the run has begun"
echo '  allow_warnings: [absent-command]' >>m.yaml
applies; [ -d /srv/app ] || fail "the command has not run"
