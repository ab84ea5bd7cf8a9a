# Adds general settings to files of sshd and ssh that end with conditional blocks.
# Right: they hold for all users and hosts, the blocks stay, and an indented line goes into its block.
need sshd ssh
mkdir -p /run/sshd /srv/sshd_config.d; ssh-keygen -q -t ed25519 -N '' -f /srv/key
server() { sshd -T -h /srv/key -f "$file" -C "user=$1,host=a,addr=127.0.0.1" | grep -qix "$2" || fail "$1 lacks '$2': $(cat "$file")"; }
for file in /srv/sshd_config.d/a.conf /srv/other; do
    printf 'UsePAM yes\n\n# uploads\nmatch user up\n\tMaxSessions 1\n\t#MaxAuthTries 9\nMatch all\nBanner none\nMATCH User up\n' >$file
    manifest <<EOF
- line:
    - defaults: {path: $file, validate: sshd -t -h /srv/key -f %}
    - new: {line: AllowUsers ann}
    - also in a block: {line: MaxSessions 2, pattern: '^\s*MaxSessions '}
    - commented in a block: {line: MaxAuthTries 3, pattern: '#?MaxAuthTries '}
    - missing anchor: {line: X11Forwarding yes, after: ^Nothing}
    - below match all: {line: Banner none}
    - indented: {line: "  AllowTcpForwarding no"}
- file:
    - defaults: {ensure: present, into: block, validate: sshd -t -h /srv/key -f %}
    - $file: {alias: own, content: "Match User down\n  MaxSessions 5"}
    - $file: {alias: general, content: "# why\nPermitTTY no"}
EOF
    applies; stable
    grep 'applies only' out.txt && fail "a needless warning"
    for setting in 'allowusers ann' 'maxsessions 2' 'maxauthtries 3' 'x11forwarding yes' 'permittty no' 'allowtcpforwarding yes'; do server ann "$setting"; done
    server up 'maxsessions 1'; server up 'allowtcpforwarding no'; server down 'maxsessions 5'
    grep -A1 '# uploads' $file | grep -q '^match' || fail "the comment has lost its block"
done

printf 'Match User up\nAllowUsers ann\n' >/srv/sshd_config
echo '- line: {name: /srv/sshd_config, line: AllowUsers ann}' | manifest
stable; grep -q 'applies only to the Match or Host at /srv/sshd_config:1' out.txt || fail "no warning about a line in a block"
printf 'Match User up\n# BEGIN ccm a\nPermitTTY no\n# END ccm a\n' >/srv/sshd_config
echo '- file: {name: /srv/sshd_config, alias: a, ensure: present, into: block, content: PermitTTY no}' | manifest
stable; grep -q 'applies only to the Match or Host at /srv/sshd_config:1' out.txt || fail "no warning about a region in a block"

echo '- line: {name: /srv/ssh_config, line: ConnectTimeout 7}' | manifest
for text in 'Host a\n  Port 2\n' 'Host a\n  ConnectTimeout 1\nHost *\n  Port 2\n'; do
    printf '%b' "$text" >/srv/ssh_config; applies; stable
    ssh -G -F /srv/ssh_config b 2>&1 | grep -qx 'connecttimeout 7' || fail "ssh ignores the line: $(cat /srv/ssh_config)"
done
ssh -G -F /srv/ssh_config a 2>&1 | grep -qx 'connecttimeout 1' || fail "the setting of a host is overridden"
