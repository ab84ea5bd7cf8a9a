# The user applies examples/roles over ssh, to a Debian whose systemd starts sshd through ssh.socket.
# Right: the run succeeds, sshd has the new settings, and the second run changes nothing.
# Tier: system
need sshd ssh chronyd postfix unattended-upgrade
. "$LIB/ssh-socket.sh"
hostname web; printf '127.0.0.1 localhost\n127.0.1.1 web.example.org web\n' >/etc/hosts
mkdir units; cp /lib/systemd/system/{postfix*.service,apt-daily*,unattended-upgrades.service} units/
ssh_by_socket
sed -i /^PrivateDevices/d units/*   # the copy has no /dev/pts
cp units/* /lib/systemd/system/
# The copy shares its clock with this machine, so chronyd must not set it.
unit chrony.service '[Service]' Type=forking 'ExecStart=/usr/sbin/chronyd -x' CapabilityBoundingSet=~CAP_SYS_TIME '[Install]' WantedBy=multi-user.target
# On Debian 12 a generator adds this instance.
[ "$(grep ^Type= units/postfix.service)" != Type=oneshot ] || quietly systemctl add-wants postfix.service postfix@-.service
systemctl daemon-reload
rm -rf ~/.ssh ~/.bashrc; mkdir -m 700 ~/.ssh; chmod 700 ~; usermod -p '*' root
ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519; cp ~/.ssh/{id_ed25519.pub,authorized_keys}
ssh-keyscan 127.0.0.1 >~/.ssh/known_hosts 2>/dev/null
cp -r /checkout/examples/roles .
forwards() { ssh -W 127.0.0.1:22 127.0.0.1 </dev/null 2>&1 | grep -q ^SSH-; }
forwards || fail "setup: sshd does not forward"
applies --host 127.0.0.1 roles
for name in ssh.socket ssh.service; do systemctl -q is-active $name || fail "$name is down"; done
! forwards || fail "sshd has its old settings"
stable --host 127.0.0.1 roles
