# dnsmasq.conf names a list that the next resource writes. A file of hosts lies among the drop-ins, where only *.conf is read.
# Right: all three are written.
need dnsmasq; mkdir -p /etc/dnsmasq.d
manifest <<'END'
- file:
    - /etc/dnsmasq.conf: {content: "conf-dir=/etc/dnsmasq.d,*.conf\nconf-file=/etc/ads.list\naddn-hosts=/etc/dnsmasq.d/lan.hosts\n"}
    - /etc/ads.list: {content: "address=/ads.example/\n"}
    - /etc/dnsmasq.d/lan.hosts: {content: "192.168.1.5 nas\n"}
END
applies; [ -s /etc/dnsmasq.d/lan.hosts ] && dnsmasq --test 2>/dev/null || fail "the result is wrong"
