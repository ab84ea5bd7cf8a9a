# Gives sshd a second port, which a web server has. On Ubuntu, ssh.service requires the socket, which now fails.
# Right: the resource fails, but sshd still answers on 22 and its tunnels run, also after a second try. A free port repairs the socket.
# Tier: slow
. "$LIB/ssh-socket.sh"
need busybox
ssh_by_socket; ubuntu_generator; quietly busybox httpd -p 443 -h /srv
tunnel one Requires ssh.service; tunnel two BindsTo ssh.service; systemctl daemon-reload; quietly systemctl start one two
sshd_setting 'Port 22\nPort 443'
for try in first second; do
    ends 4 ccm apply m.yaml; are_running ssh one two
    within 60 answers 22 || fail "no sshd answers after the $try try"
done
sshd_setting 'Port 22\nPort 2200'; applies; are_running ssh ssh.socket one two
within 60 answers 2200 || fail "the free port is closed"
