# A router's DHCP settings come from one address with a prefix.
# Right: the parts are computed, and a host number outside the network is an error.
echo '[[ Data.lan | ipaddr(300) | ipaddr("address") ]] [[ ipaddr(Data.lan, "netmask") ]]' >range.jet
manifest <<'M'
- file:
    - /srv/range: {ensure: present, content: "{{ jet('range.jet') }}"}
    - /srv/parts: {ensure: present, content: "{{ join(map(['network', 'broadcast', 'prefix', 1], string(ipaddr(Data.lan, #))), ' ') }}"}
M
printf '  strict: true\ndata: {lan: 192.168.5.1/23}\n' >>m.yaml
applies; has_text /srv/range '192.168.5.44 255.255.254.0'; has_text /srv/parts '192.168.4.0 192.168.5.255 23 192.168.4.1/23'
sed -i s,/23,/24, m.yaml; refuses 1 300; has_text /srv/range '192.168.5.44 255.255.254.0'
sed -i 's,/24,,; /range.jet/d' m.yaml; refuses 1 'needs an address with a prefix'
