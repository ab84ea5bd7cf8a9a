# Dropbear runs with -B, as in a debug image of Yocto, and so accepts root's empty password.
# Right: the only other account is retired.
. "$LIB/dropbear.sh"
small_server -B; passwd -dq root; only_ann
revision <<<'- file: [/srv/mark: {content: x}]'; applies
takes_password root '' || fail "root cannot log in: $(cat ssh.txt)"
keeps_out ann
