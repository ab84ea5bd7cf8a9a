# ccm runs in a unit that is bound to ssh.service, and refreshes sshd under ssh.socket.
# Right: the run reaches its end. Then sshd restarts, and everything runs.
. "$LIB/ssh-socket.sh"
ssh_by_socket; sshd_setting 'MaxAuthTries 4'
echo '    - file: [/srv/end: {ensure: present, content: x}]' >>m.yaml
before=$(systemctl show --value -p MainPID ssh)
unit agent.service '[Unit]' BindsTo=ssh.service After=ssh.service '[Service]' \
    "ExecStart=/bin/sh -c '$(type -P ccm) apply $PWD/m.yaml >>$PWD/out.txt 2>&1; exec sleep infinity'"
systemctl daemon-reload; quietly systemctl start agent
has_restarted() { [ "$(systemctl show --value -p MainPID ssh)" != "$before" ]; }
within 60 has_restarted || fail "sshd is not restarted: $(cat out.txt)"
are_running ssh ssh.socket agent; has_text /srv/end x
