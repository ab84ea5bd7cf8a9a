# An account with a key gets another home. root has a key too.
# Right: ccm warns and names the old home, unless SSH will still find a key.
KEY='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHn4Zr2Qe6b9yTq1sYdK7mLx5vWc8pUf3gRi0oEa2Nbb'
manifest <<<"- user: [root: {authorized_keys: [$KEY]}]"; applies
# moves WARNINGS HOME [RESOURCE]
moves() {
    manifest <<<"- user: [ann: {home: /home/ann, authorized_keys: [$KEY]}]"; applies
    printf -- '- %s\n' "user: [ann: {home: $2}]" "${@:3}" | manifest; applies
    [ "$(grep -c 'keys of ann stay in /home/ann' out.txt)" = "$1" ] || fail "not $1 warnings for $2: $(cat out.txt)"
}
moves 1 /srv/empty
ln -s /home/ann /srv/link; moves 0 /srv/link
moves 0 /srv/later "file: [/srv/later/.ssh/authorized_keys: {ensure: present, parents: true, content: $KEY}]"
mkdir -p /etc/ssh; echo "$KEY" >/etc/ssh/ann.keys; echo 'AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/%u.keys' >/etc/ssh/sshd_config
moves 0 /srv/central
