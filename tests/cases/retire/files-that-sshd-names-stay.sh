# The site drops a file that only sshd's settings show to be the last way in.
# Right: the retirement fails, and the login works. It succeeds once there is another way.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins; cp /etc/ssh/sshd_config plain; ann=$(public_key ann); bob=$(public_key bob)
begin() { rm -f /var/lib/ccm/sites; { cat plain; echo "$1"; } >/etc/ssh/sshd_config; kill -HUP "$(cat /run/sshd.pid)"; sleep 0.5; listens 2222; }
drops() { revision <<<'- file: [/srv/mark: {content: x}]'; refuses 4 "${1:-last way in}"; }

mkdir /etc/keys
for form in 'line: [k: {path: /etc/keys/root, line: KEY}]' 'file: [/etc/keys/root: {into: block, alias: NAME, content: KEY}]'; do
    begin 'AuthorizedKeysFile /etc/keys/%u'; : >/etc/keys/root
    old=${form/NAME/old} new=${form/NAME/new}
    revision <<<"- ${old/KEY/$ann}"; applies; drops; lets_in root ann
    revision <<<"- ${new/KEY/$bob}"; applies --noop m.yaml; applies; lets_in root bob; keeps_out root ann
done

begin 'TrustedUserCAKeys /etc/ssh/ca.pub'; ca=$(public_key ca); new_key signed; ssh-keygen -q -s ca -I x -n root signed.pub
revision <<<"- file: [/etc/ssh/ca.pub: {content: $ca}]"; applies; drops; lets_in root signed

begin 'TrustedUserCAKeys /etc/ssh/missing.pub'; useradd -p '$6$a$b' console; echo 'DenyUsers console' >>/etc/ssh/sshd_config
revision <<<"- user: [root: {authorized_keys: [$ann]}]"; applies; drops; lets_in root ann

begin 'RevokedKeys /etc/ssh/revoked'
revision <<<"- file: [/etc/ssh/revoked: {content: $bob}]"; applies; drops RevokedKeys; lets_in root ann

begin ''; new_key host; sed -i 's,/etc/ssh/box,/etc/ssh/site_key,' /etc/ssh/sshd_config
revision <<<"- file: [/etc/ssh/site_key: {source: host, mode: '0600'}]"; applies; drops
/usr/sbin/sshd -t || fail "sshd cannot start"
