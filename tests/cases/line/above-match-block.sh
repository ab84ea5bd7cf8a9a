# Passwords are turned off for all. The default is a comment, and a Match block has the same setting.
# Right: the general setting changes, and the block stays.
need sshd ssh-keygen
ssh-keygen -qt ed25519 -N '' -f key; mkdir -p /run/sshd
setting() { sshd -T -f /srv/conf -h "$PWD/key" -C "user=$1" | sed -n 's/^passwordauthentication //Ip'; }
for more in '' ', before: "^Match "'; do
    for exception in yes no; do
        printf '%s\n' '#PasswordAuthentication yes' 'Match User x' "PasswordAuthentication $exception" >/srv/conf
        echo "- line: [/srv/conf: {line: PasswordAuthentication no, pattern: '^#?PasswordAuthentication '$more}]" | manifest
        applies; stable
        [ "$(setting root) $(setting x)" = "no $exception" ] || fail "$(cat /srv/conf)"
    done
done
