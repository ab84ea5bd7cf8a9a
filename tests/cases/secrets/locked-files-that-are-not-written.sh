# A strict site is checked without the key of git-crypt, and without Git LFS. A locked clone is also applied where its files are not needed.
# Right: the check passes. A run that writes none of them says nothing, and neither does a run that means them.
. "$LIB/locked.sh"
mkdir tree; locked wg.key; pointer tree/tool; cp -r tree /srv/tree; touch /srv/first
printf '# BEGIN ccm /srv/wg.key\nworking\n# END ccm /srv/wg.key\n' | tee working >/srv/wg.key
sum() { sha256sum <"$1" | cut -c-64; }
while read -r resource; do
    strict_site "$resource"; ends 0 ccm check m.yaml
    stable; lacks git-crypt; lacks LFS
    sed -i '$d' m.yaml; stable; lacks git-crypt; lacks LFS
done <<END
file: [/srv/wg.key: {ensure: present, source: wg.key, replace: false}]
file: [/srv/wg.key: {ensure: present, source: wg.key, checksum: "$(sum working)"}]
file: [/srv/wg.key: {ensure: present, content: "{{ file('wg.key') }}", replace: false}]
file: [/srv/wg.key: {ensure: present, content: "{{ file('wg.key') }}", replace: false, into: block}]
file: [/srv/gone: {ensure: absent, source: wg.key}]
file: [/srv/tool: {ensure: present, source: tree/tool, control: {if: "false"}}]
file: [/srv/tool: {ensure: present, source: tree/tool, control: {unless: "file('tree/tool') startsWith 'version'"}}]
file: [/srv/tree/tool: {ensure: present, source: tree/tool}]
file: [/srv/tree/tool: {ensure: present, content: "{{ file('tree/tool') }}"}]
file: [/srv/tree: {ensure: directory, source: tree, recurse: true}]
scaffold: [/srv/tree: {ensure: present, source: tree}]
exec: [show: {command: /bin/false, environment: ["KEY={{ file('tree/tool') }}"], creates: /srv/tree}]
END
strict_site 'file: [/srv/wg.key: {ensure: present, source: wg.key}]'
applies --monitor-only m.yaml; lacks git-crypt
cmp working /srv/wg.key || fail "the key is changed"

strict_site "file: [/srv/copy: {ensure: present, source: wg.key, checksum: \"$(sum wg.key)\"}]"
silent; cmp wg.key /srv/copy || fail "not copied"

# A control node of Ansible needs its vaults as they are.
echo '$ANSIBLE_VAULT;1.1;AES256' >tree/vault
strict_site 'file: [/srv/tree: {ensure: directory, source: tree, recurse: true}]'
refuses 1 ansible-vault; echo '  allow_warnings: [placeholder-file]' >>m.yaml
silent; cmp tree/vault /srv/tree/vault || fail "not copied"
