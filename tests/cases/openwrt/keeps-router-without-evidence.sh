# Two rules that both accept have another order than the manifest. A package brings a protocol that no interface uses.
# Somebody has staged a change of another section.
# Right: the run succeeds.
. "$LIB/netifd.sh"
booted_router; printf "config rule '%s'\n\toption src 'wan'\n\toption target 'ACCEPT'\n" web mail >/etc/config/firewall
mkdir /tmp/.uci; echo "firewall.other='rule'" >/tmp/.uci/firewall
manifest <<'END'
- file: [/lib/netifd/proto/qmi.sh: {content: "# qmi\n"}]
- uci:
    - firewall.mail: {kind: rule, options: {src: wan, dest_port: 25, target: ACCEPT}}
    - firewall.web: {kind: rule, options: {src: wan, dest_port: 443, target: ACCEPT}}
END
applies; grep -q 443 /etc/config/firewall || fail "no change"
