# `AuthorizedKeysFile` and `StrictModes` are in a file that an `Include` names, outside of sshd_config.d.
# Right: ccm finds them as sshd does. An undo brings the key back, and an open home is no obstacle.
. "$LIB/local-sshd.sh"
need systemctl; server; mkdir /etc/ssh/site /srv/Keys; cp ~/.ssh/authorized_keys /srv/Keys/0; : >~/.ssh/authorized_keys
printf '%s\n' 'AuthorizedKeysFile .ssh/authorized_keys /srv/Keys/%U' 'StrictModes no' >/etc/ssh/site/keys
echo 'Include site/*' >>/etc/ssh/sshd_config
restart() { kill -HUP "$(cat /run/sshd.pid)"; within 10 logs_in || fail "setup: no login"; }
within 10 test -s /run/sshd.pid; restart
manifest <<<'- exec: [rm /srv/Keys/0: {undo: "true"}]'
applies m.yaml --confirm-within 10m; exits 255 logs_in || fail "setup: the key still works"
ends 0 ccm undo; logs_in || fail "the undo has not restored the key"

rm /srv/Keys/0; chmod 777 ~; manifest <<<"- user: [root: {authorized_keys: ['$(cat ~/.ssh/id_ed25519.pub)']}]"
applies; logs_in || fail "sshd refuses the key"
