# Dropbear runs beside sshd on another port, and accepts root's password.
# Right: the only other account is retired.
# Tier: slow
. "$LIB/dropbear.sh"
server_without_logins; echo root:console | chpasswd; start_dropbear 2223; only_ann
revision <<<'- file: [/srv/mark: {content: x}]'; applies
takes_password root console -p 2223 || fail "root cannot log in: $(cat ssh.txt)"
keeps_out ann
