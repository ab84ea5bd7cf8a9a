# A comment prints a list, and a vault is copied for Ansible. The manifest allows both by name, with each value of `strict`.
# Right: the names keep their effect, whatever the level of their warnings.
. "$LIB/first-change.sh"
printf '$ANSIBLE_VAULT;1.1;AES256\n61626364\n' >vault.yml
for strict in true false; do
    rm -f /srv/*
    site 'data: {peers: [a, b]}' <<'END'
- file:
    - /srv/peers: {content: "# peers: {{ Data.peers }}", allow_warnings: [printed-list]}
    - /srv/vault.yml: {source: vault.yml, allow_warnings: [placeholder-file]}
END
    sed -i "1a\\  strict: $strict" m.yaml
    applies; has_text /srv/peers '# peers: [a b]'; has_text /srv/vault.yml "$(cat vault.yml)"
done
