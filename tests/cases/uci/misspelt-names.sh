# The name of a file, type, section or option is misspelt, so that a rule stays or a new key has no effect.
# Right: a warning names the similar name on the machine. OpenWrt's own neighbours get no warning.
mkdir -p /etc/config
while IFS='|' read -r resources warning; do
    printf "config zone lan\n option input DROP\nconfig rule\n option name Allow-Telnet\n option src_port 23\n" >/etc/config/firewall
    manifest <<<"- uci: [$resources]"
    applies --format report m.yaml
    [ "$(grep -ci warn out.txt)" = $((${#warning} > 0)) ] && grep -qF "$warning" out.txt || fail "$resources: $(cat out.txt)"
done <<'END'
"firewal.@rule[name=Allow-Telnet]": {ensure: absent}|did you mean firewall?
"firewall.@rules[name=Allow-Telnet]": {ensure: absent}|did you mean rule?
"firewall.@rules[name=new]": {options: {src: lan}}|did you mean rule?
"firewall.@rules": {purge: true}|did you mean rule?
"firewall.@rule[name=Allow-telnet]": {ensure: absent}|a similar name
"firewall.@rule[name==Allow-Telnet]": {ensure: absent}|a similar name
"firewall.@rule[nmae=Allow-Telnet]": {ensure: absent}|did you mean name?
firewall.Lan: {kind: zone}|a similar name
firewall.lan.Input: {value: ACCEPT}|did you mean input?
firewall.lan.inptu: {ensure: absent}|did you mean input?
firewall.guest: {kind: zone, options: {inputt: DROP}}|did you mean input?
firewall.wan: {ensure: absent}|
firewall.wan: {kind: zone, options: {input: DROP}}|
"firewall.@rule[name=Allow-Telnet].src_dport": {value: "1"}|
"firewall.@rule6": {purge: true}|
ddns.main: {ensure: absent}|
firewall.lan: {options: {input: DROP, Input: null}}|
firewall.Lan: {ensure: absent}, firewall.lan: {kind: zone}|
END
