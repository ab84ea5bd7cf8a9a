# Stand-ins for dnsmasq and the firewall of a router, which do what those of OpenWrt 22.03.4 do.
. "$LIB/netifd.sh"

# jailed_dnsmasq: procd binds single files into the jail of dnsmasq when it starts the process.
# A reload starts a new process only if /etc/config/dhcp has changed. Otherwise it sends HUP, which reads the bound lists of hosts.
jailed_dnsmasq() {
    mkdir -p /run/jail; : >/run/starts
    printf '127.0.0.1 localhost\n' >/etc/hosts; : >/etc/dnsmasq.conf; : >/etc/block.hosts
    cat >/etc/init.d/dnsmasq <<'END'
#!/bin/sh /etc/rc.common
START=19
USE_PROCD=1
start_service() {
    procd_open_instance
    procd_set_param command /usr/sbin/dnsmasq
    procd_add_jail_mount /etc/hosts /etc/block.hosts /etc/dnsmasq.conf
    echo started >>/run/starts
    cp /etc/config/dhcp /run/jail/dnsmasq.conf /run/used/
    hang_up
}
procd_add_jail_mount() {
    for file; do umount "/run/jail/${file##*/}" 2>/dev/null; touch "/run/jail/${file##*/}"; mount --bind "$file" "/run/jail/${file##*/}"; done
}
hang_up() { cat /run/jail/hosts /run/jail/block.hosts >/run/used/names; }
reload_service() {
    echo reloaded >>/run/starts
    if cmp -s /etc/config/dhcp /run/used/dhcp; then hang_up; else start_service; fi
}
END
    /etc/init.d/dnsmasq restart; : >/run/starts
}

# firewall4: a reload replaces the rules, but only adds to the sets. A restart or `fw4 reload-sets` also removes addresses.
firewall4() {
    printf "config defaults\n\toption input 'REJECT'\n" >/etc/config/firewall
    program /sbin/fw4 <<'END'
case $1 in restart | start | reload-sets) : >/run/used/set ;; reload) ;; *) exit 0 ;; esac
sed -n "s/^[[:space:]]*list entry '\(.*\)'/\1/p" /etc/config/firewall >>/run/used/set
[ "$1" = reload-sets ] || cp /etc/config/firewall /run/used/
END
    printf '%s\n' '#!/bin/sh /etc/rc.common' START=19 USE_PROCD=1 'start_service() { procd_open_instance; fw4 start; }' \
        'restart() { fw4 restart; }' 'reload_service() { fw4 reload; }' >/etc/init.d/firewall
    chmod +x /etc/init.d/firewall; /etc/init.d/firewall enable; /etc/init.d/firewall start
}
# admins ADDRESSES [ON_CHANGE] <<END: m.yaml lets these addresses reach ssh from the WAN. The resources on standard input follow.
admins() {
    {
        echo '- uci:'
        echo "    - \"firewall.@ipset[name=admins]\": {options: {match: [src_ip], entry: [$1]}}"
        echo '    - "firewall.@rule[name=Admin-SSH]": {options: {src: wan, proto: tcp, dest_port: 22, ipset: admins, target: ACCEPT}}'
        echo "- service: [firewall: {on_change: ${2:-reload}, subscribe: ['uci#firewall.*']}]"
        cat
    } | manifest
}
is_let_in() { grep -qxF -- "$1" /run/used/set; }
answers() { grep -qxF -- "$1" /run/used/names; }
