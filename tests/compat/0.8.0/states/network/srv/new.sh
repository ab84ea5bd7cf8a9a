PATH=/usr/sbin:/usr/bin:/sbin:/bin
ip address add 203.0.113.1/24 dev lo
echo 1 >/proc/sys/net/ipv4/ip_forward
