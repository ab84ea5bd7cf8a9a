# On a desktop, the data takes away the only key. The owner logs in with a password, which sshd accepts.
# Right: the key is removed.
. "$LIB/local-sshd.sh"
need openssl; server; useradd -m -p "$(openssl passwd -6 example)" ann
manifest <<<'- user: [root: {only_keys: true, authorized_keys: "{{ Data.keys }}"}]'; echo 'data: {keys: []}' >>m.yaml
applies; ! logs_in || fail "the key still logs in"
