# Runs a command as an account whose systemd is running. `systemctl --user` fails with "Failed to connect to bus" without XDG_RUNTIME_DIR.
# Right: the command gets that variable, but only if the directory exists.
useradd -m -u 1500 app
manifest <<<'- exec: [env >/home/app/env: {provider: shell, user: app}]'
applies; grep -qx USER=app /home/app/env && ! grep -q XDG_RUNTIME_DIR /home/app/env || fail "wrong environment"
install -d -o app -m 700 /run/user/1500
applies; grep -qx XDG_RUNTIME_DIR=/run/user/1500 /home/app/env || fail "systemctl --user cannot find the account's systemd"
