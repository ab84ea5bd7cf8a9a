# sshd prefers an older line, which a later resource or role removes. The user selects only the new line.
# Right: ccm warns that the line has no effect, unless the removal is selected too.
. "$LIB/slips.sh"
mkdir -p /etc/ssh
new='line: [/etc/ssh/sshd_config: {alias: new, line: PasswordAuthentication no}]'
old='line: [/etc/ssh/sshd_config: {alias: old, line: PasswordAuthentication yes, ensure: absent}]'
manifest old.yaml <<<"- $old"
for removal in "$old" 'apply: [old.yaml: {}]'; do
    printf -- '- %s\n' "$new" "$removal" 'file: [/srv/other: {ensure: present}]' | manifest
    echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config
    warns 'sshd ignores this line' m.yaml --select 'line#new'
    echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config
    applies m.yaml --select 'line#*'; lacks 'sshd ignores'
done
