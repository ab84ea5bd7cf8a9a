# Gives the login of --host another home. A later command copies the old home, or a later role copies a folder with the key.
# Right: both work, also as a dry run.
# Tier: slow
. "$LIB/login.sh"
server 192.0.2.2; KEY=$(cat ~/.ssh/id_ed25519.pub)
moves() {
    manifest <<<"- user: [ops: {home: $1}]"$'\n'"- $2"
    applies --host gate --sudo --noop m.yaml; applies --host gate --sudo m.yaml; [ "$(ssh gate pwd)" = "$1" ] || fail "no login in $1"
}
moves /srv/one 'exec: [cp -a /home/ops/. /srv/one: {creates: /srv/one/.ssh}]'
mkdir ssh; echo "$KEY" >ssh/authorized_keys
manifest keys.yaml <<<'- file: [/srv/two/.ssh: {ensure: directory, source: ssh, recurse: true, owner: ops}]'
moves /srv/two 'apply: [keys.yaml: {}]'
sed -i 's#/srv/two#~ops#' keys.yaml; moves /srv/three 'apply: [keys.yaml: {}]'
