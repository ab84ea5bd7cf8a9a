# Somebody adds an option to an own uci section. The site's resource is stable, since it does not name that option. Then the site drops it.
# Right: the section stays, with a warning. A stable turn proves nothing about the rest of a section.
. "$LIB/retire.sh"
mkdir -p /etc/config; : >/etc/config/dhcp
revision_with '- uci: [dhcp.printer: {kind: host, options: {ip: 10.0.0.9}}]'; applies
sed -i "/option ip/a\\\\toption name 'office'" /etc/config/dhcp; stable
revision_with; applies; grep -q office /etc/config/dhcp || fail "the section is gone"; reports dhcp.printer 'was edited'
