# examples/roles/ufw with the real ufw.
. "$LIB/role-calls.sh"
need ufw iptables ip python3
# A copy cannot set most parameters of the kernel, and a kernel may lack the filters for IPv6.
sed -i 's/^IPT_SYSCTL=.*/IPT_SYSCTL=/' /etc/default/ufw
ip6tables -nL >/dev/null 2>&1 || sed -i 's/^IPV6=.*/IPV6=no/' /etc/default/ufw

# has_rules RULE...: ufw has exactly these rules.
has_rules() { ufw show added | sed -n 's/^ufw //p' >rules.txt; has_text rules.txt "$(printf '%s\n' "$@")"; }
is_on() { grep -qx ENABLED=yes /etc/ufw/ufw.conf && iptables -S | grep -qx -- '-P INPUT DROP' || fail "line ${BASH_LINENO[0]}: ufw is off"; }
is_off() { grep -qx ENABLED=no /etc/ufw/ufw.conf && iptables -S | grep -qx -- '-P INPUT ACCEPT' || fail "line ${BASH_LINENO[0]}: ufw is on"; }
