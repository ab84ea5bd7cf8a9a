# One role is applied with the site's file of data, as in docs/sites.md. That file has anchors, and a key of another role.
# Right: the check passes, although `wan_address` is one edit away from the role's `lan_address`.
mkdir dhcp; manifest dhcp/manifest.yaml <<<'- file: [/srv/dhcp: {ensure: present, content: "{{ Data.lan_address }}"}]'
echo 'data: {lan_address: 192.168.1.1}' >>dhcp/manifest.yaml
cat >vars.yaml <<'END'
anchors: {gate: &gate 10.0.0.1}
data: {lan_address: *gate, wan_address: 192.0.2.7}
END
works --hiera vars.yaml dhcp
has_text /srv/dhcp 10.0.0.1
