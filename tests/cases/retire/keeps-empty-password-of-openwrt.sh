# OpenWrt's Dropbear accepts root's empty password without a flag. Here -B stands in for that patch, and no file names it.
# Right: the only other account is retired.
. "$LIB/dropbear.sh"
small_server -B; rm /etc/default/dropbear /etc/os-release; passwd -dq root
echo ID=openwrt >/etc/os-release; mkdir -p /etc/config /lib/upgrade/keep.d; printf "config dropbear main\n\toption enable '1'\n" >/etc/config/dropbear
only_ann
revision <<<'- file: [/srv/mark: {content: x}]'; applies
takes_password root '' || fail "root cannot log in: $(cat ssh.txt)"
keeps_out ann
