# Root happens to be logged in, so /run/user/0 exists until the logout. Another command names its own XDG_RUNTIME_DIR.
# Right: root's commands and their daemons do not get that folder, and the manifest's value wins.
useradd -m -u 1500 app; install -d -m 700 /run/user/0; install -d -o app -m 700 /run/user/1500
manifest <<'END'
- exec:
    - env >/srv/env: {provider: shell}
    - env >/home/app/env: {provider: shell, user: app, environment: [XDG_RUNTIME_DIR=/run/app]}
END
applies; grep -qx USER=root /srv/env && ! grep XDG_RUNTIME_DIR /srv/env || fail "root's environment depends on a login"
grep -qx XDG_RUNTIME_DIR=/run/app /home/app/env || fail "the manifest's value is lost"
