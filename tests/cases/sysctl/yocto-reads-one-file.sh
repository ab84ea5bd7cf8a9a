# Turns forwarding on, on Yocto. With SysV init, its boot reads only /etc/sysctl.conf.
# Right: forwarding is on after a boot. With systemd, that file stays as it is.
# Evidence: openembedded-core, initscripts-1.0/bootmisc.sh.
need sysctl /lib/systemd/systemd
rm -rf /etc/os-release /etc/sysctl.d /usr/lib/sysctl.d
echo ID=poky >/etc/os-release; install -D /bin/true /etc/init.d/populate-volatile.sh; echo '# mine' >/etc/sysctl.conf
manifest <<<'- sysctl: [net.ipv4.ip_forward: {value: "1"}, net.ipv4.ip_default_ttl: {value: "70"}]'
applies; has_text /etc/sysctl.conf '# mine'

rm /lib/systemd/systemd; echo net.ipv4.ip_forward=0 >>/etc/sysctl.conf
applies; stable
sysctl -qw net.ipv4.ip_forward=0 net.ipv4.ip_default_ttl=64; sysctl -qp /etc/sysctl.conf
has_text /proc/sys/net/ipv4/ip_forward 1; has_text /proc/sys/net/ipv4/ip_default_ttl 70
manifest <<<'- sysctl: [net.ipv4.ip_forward: {ensure: absent}, net.ipv4.ip_default_ttl: {ensure: absent}]'
applies; has_text /etc/sysctl.conf '# mine'
