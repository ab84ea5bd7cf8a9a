# The only server is Dropbear, and the data gives root no key.
# Right: the resource fails while Dropbear takes no password of root, by its flags or by uci.
need dropbear dropbearkey ssh ssh-keygen openssl
rm -rf /usr/sbin/sshd ~/.ssh ~/.bashrc; find /home -mindepth 1 -delete; mkdir -p /etc/{dropbear,config}; chmod 700 ~
ssh-keygen -q -t ed25519 -N '' -f key; install -D -m 600 key.pub ~/.ssh/authorized_keys; usermod -p "$(openssl passwd -6 example)" root
quietly dropbearkey -t ed25519 -f /etc/dropbear/host; dropbear -s -r /etc/dropbear/host -p 127.0.0.1:2222
logs_in() { ssh -q -F /dev/null -i key -p 2222 -o BatchMode=yes -o StrictHostKeyChecking=no root@127.0.0.1 true; }
manifest <<<'- user: [root: {only_keys: true, authorized_keys: "{{ Data.keys }}"}]'; echo 'data: {keys: []}' >>m.yaml
echo 'DROPBEAR_EXTRA_ARGS="-s"' >/etc/default/dropbear; refuses 4 'last way in'
printf '%s\n' 'config dropbear' "option RootPasswordAuth 'off'" >/etc/config/dropbear; refuses 4 'last way in'
within 10 logs_in || fail "locked out"
sed -i s/off/on/ /etc/config/dropbear; applies; exits 255 logs_in || fail "the key still logs in"
