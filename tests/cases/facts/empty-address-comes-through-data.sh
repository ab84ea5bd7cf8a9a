# At boot there is no default route yet. A value of data is built from the address, and a file prints it.
# Right: only that file fails. The resource that sets up the uplink runs.
. "$LIB/first-change.sh"
echo 'listen 192.0.2.7:53' >/srv/dns.conf
site 'data: {listen: "{{ Facts.network.default_ipv4 }}:53"}' <<'END'
- file: [/srv/dns.conf: {content: "listen {{ Data.listen }}\n"}]
- file: [/srv/uplink.conf: {content: dhcp}]
END
refuses 4 default_ipv4; has_text /srv/dns.conf 'listen 192.0.2.7:53'; has_text /srv/uplink.conf dhcp
