# The uplink is down, so the machine has no default route, and a file prints its address.
# Right: that file fails and keeps its text. The other resources run, since they may repair the uplink.
. "$LIB/first-change.sh"
echo 'listen 192.0.2.7:53' >/srv/dns.conf
site <<'END'
- file: [/srv/dns.conf: {content: "listen {{ Facts.network.default_ipv4 }}:53\n"}]
- file: [/srv/uplink.conf: {content: dhcp}]
END
refuses 4 default_ipv4; has_text /srv/dns.conf 'listen 192.0.2.7:53'; has_text /srv/uplink.conf dhcp
