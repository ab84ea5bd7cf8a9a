# ann leaves, so the data gives her no key. root keeps its own.
# Right: her key is removed.
. "$LIB/local-sshd.sh"
server; new_key ann; useradd -m ann; install -d -o ann -m 700 ~ann/.ssh; install -o ann -m 600 ann.pub ~ann/.ssh/authorized_keys
manifest <<<'- user: [ann: {only_keys: true, authorized_keys: "{{ Data.keys }}"}]'; echo 'data: {keys: []}' >>m.yaml
applies; ! grep -qs ssh-ed25519 ~ann/.ssh/authorized_keys || fail "ann still has her key"
