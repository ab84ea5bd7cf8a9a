# A manifest adds a setting of dnsmasq before it removes the old one, which clashes with it: in one file, and in a drop-in.
# Right: the run succeeds, and dnsmasq accepts the result.
need dnsmasq
mkdir -p /etc/dnsmasq.d
for pair in 'dhcp-host=aa:00:00:00:00:01,192.168.1.10 dhcp-host=aa:00:00:00:00:02,192.168.1.10' 'cache-size=150 cache-size=1000' \
    'cname=www.lan,a.lan cname=www.lan,b.lan'; do
    read -r old new <<<"$pair"; echo "$old" >/etc/dnsmasq.conf
    manifest <<END
- line:
    - new: {path: /etc/dnsmasq.conf, line: "$new"}
    - old: {path: /etc/dnsmasq.conf, line: "$old", ensure: absent}
END
    applies; has_text /etc/dnsmasq.conf "$new"
done
echo conf-dir=/etc/dnsmasq.d >/etc/dnsmasq.conf; echo cache-size=150 >/etc/dnsmasq.d/old.conf
manifest <<'END'
- file:
    - /etc/dnsmasq.conf: {content: "conf-dir=/etc/dnsmasq.d\ncache-size=1000\n"}
    - /etc/dnsmasq.d/old.conf: {ensure: absent}
END
applies; quietly dnsmasq --test -C /etc/dnsmasq.conf
