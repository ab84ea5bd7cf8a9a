# Resources of each type are deleted, retired, renamed or written in another way.
# Right: `check --since` reports a resource exactly if something of it stays and is no longer managed.
# Tier: slow
. "$LIB/since.sh"
key='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB'
while read -r type name properties; do
    old="$type: {name: $name, $properties}"
    drops "$old" '' "$type#$name"
    drops "$old" "$type: {name: $name, ensure: absent}"
    drops "$type: {name: $name, ensure: absent}" ''
done <<'END'
cron nightly schedule: "@daily", command: /bin/true
file /srv/a ensure: present
group crew members: [ann]
link /srv/l target: a
module tun
mount /srv/m device: none, fstype: tmpfs
package rsync ensure: latest
swap /srv/swap size: 1M
sysctl vm.swappiness value: "1"
uci network.guest kind: interface, options: {proto: static}
user ann groups: [crew]
END
drops 'exec: {name: /bin/false}, hostname: {name: a}, timezone: {name: UTC}, package: {name: "*", ensure: latest}' ''
drops 'link: {name: /etc/localtime, target: /usr/share/zoneinfo/UTC}' 'timezone: {name: UTC}'
drops 'service: {name: a}, service: {name: b.service}, service: {name: c, ensure: stopped, enable: false}' 'service: {name: b, ensure: stopped}' service#a
drops 'module: {name: a-b}, sysctl: {name: vm/swappiness, value: "1"}' 'module: {name: a_b}, sysctl: {name: vm.swappiness, value: "2"}'
swappiness() { echo "sysctl: {name: vm.swappiness, $1}"; }
own='file: /etc/sysctl.d/own.conf'
drops "$(swappiness "value: '1', $own")" "$(swappiness 'ensure: absent')" sysctl#vm.swappiness
drops "$(swappiness "value: '1', $own")" "$(swappiness "ensure: absent, $own")"
drops "$(swappiness "value: '1', $own")" "$(swappiness "value: '2'")"
drops "$(swappiness "value: '1', $own")" 'file: {name: /etc/sysctl.d/own.conf, ensure: absent}'
drops "$(swappiness "value: '60', persist: false"), $(swappiness "ensure: absent, $own")" ''
drops 'swap: {name: /dev/sdb}, swap: {name: /srv/swap, size: 1M}' 'swap: {name: "*", ensure: absent}' swap#/srv/swap
says 'the file is no longer managed, and stays (old/m.yaml:3)'
app() { echo "archive: {name: /opt/app-$1.tgz, ensure: present, url: 'https://example.org/a.tgz', extract_parent: /opt, creates: /opt/$2/run, cleanup: true}"; }
drops "$(app 1 app)" "$(app 2 app)"
drops "$(app 1 one)" "$(app 2 two)" archive#/opt/app-1.tgz

# Paths.
drops 'file: {name: /srv/a, ensure: present}' 'link: {name: /srv/a, ensure: absent}' file#/srv/a
drops 'file: {name: /srv/d/a, ensure: present}, file: {name: /srv/da, ensure: present}' 'file: {name: /srv/d, ensure: absent, force: true}' file#/srv/da
drops 'file: {name: /srv/d, ensure: directory}' 'file: {name: /srv/d/a, ensure: present, parents: true}'
drops 'file: {name: ~ann/a, ensure: present}, line: {name: ~/b, line: x}' 'file: {name: /home/ann/a, ensure: present}, line: {name: /root/b, line: x}'
drops "file: {name: /srv/a, ensure: present}, file: {name: /srv/a, ensure: absent, control: {if: \"fileExists('/srv/a')\"}}" ''
drops 'file: {name: "/srv/{{ Item }}", each: [a, b, c], ensure: present}' 'file: {name: /srv/a, ensure: present}, file: {name: "/srv/{{ Item }}", each: [c], ensure: present}' file#/srv/b
drops 'file: {name: /srv/a, ensure: present}, file: {name: /srv/b, ensure: present}' \
    "file: {name: /srv/a, ensure: present, control: {if: 'false'}}, file: {name: /srv/b, ensure: present, control: {if: \"fileExists('/x')\"}}" file#/srv/a

# Accounts.
ann="user: {name: ann, home: /srv/ann, groups: [crew], authorized_keys: ['$key']}"
drops "$ann" '' user#ann; says 'the account, a membership and a key are no longer managed, and stay'
drops "$ann" "user: {name: ann, authorized_keys: ['restrict $key']}, group: {name: crew, members: [ann]}"
drops "$ann" "user: {name: ann, only_keys: true}" user#ann; says 'a membership is'
drops "$ann" "user: {name: ann, only_groups: true}, file: {name: /srv/ann/.ssh/authorized_keys, ensure: absent}"
drops "$ann" "user: {name: ann, only_keys: true}, group: {name: crew, ensure: absent}"
drops "$ann, file: {name: /srv/ann/a, ensure: present}" 'user: {name: ann, ensure: absent}' file#/srv/ann/a
drops "$ann, file: {name: /srv/ann/a, ensure: present}, file: {name: ~ann/b, ensure: present}" 'user: {name: ann, ensure: absent, remove_home: true}'

# Parts of files.
port='line: {name: port, path: /srv/a, line: Port 22}'
drops "$port" 'line: {name: port, path: /srv/a, line: Port 23}' line#port
drops "$port" 'line: {name: other, path: /srv/a, line: Port 23, pattern: ^Port}'
ports="$port, line: {name: second, path: /srv/a, line: Port 222}"
drops "$ports" 'line: {name: /srv/a, line: Port 23, pattern: ^Port}' line#second
drops "$ports" 'line: {name: /srv/a, line: Port 23, pattern: ^Port, matches: all}'
drops "$ports" 'line: {name: /srv/a, ensure: absent, pattern: ^Port}'
drops "$port" 'line: {name: /srv/a, ensure: absent, pattern: "22$"}'
drops "$port" 'file: {name: /srv/a, ensure: present, content: x}'
drops "$port" 'file: {name: /srv/a, ensure: present, content: x, replace: false}' line#port
drops "$port" 'link: {name: /srv/a, target: b, force: true}'
drops "link: {name: /srv/a, target: b, force: true}, $port" 'link: {name: /srv/a, target: b, force: true}' line#port
block() { echo "file: {name: /srv/a, ensure: ${2:-present}, into: block, content: x, alias: $1}"; }
drops "$(block one)" "$(block two)" file#/srv/a
drops "$(block one)" "$(block one absent), $(block two)"
into() { echo "file: {name: /srv/a, ensure: present, into: $1, values: $2}"; }
drops "$(into ini '{www: {pm: a, pm.max: 1, user: b}}')" "$(into ini '{www: {pm: null, user: c}}')" file#/srv/a; says 'a setting is'
drops "$(into ini '{a.b: {c: 1, d: 2}}')" "$(into ini '{a.b: null}')"
drops "$(into ini '{Service: {Environment: A=1}}')" "$(into ini '{Service: {Environment: B=1}}')" file#/srv/a
drops "$(into ini '{Service: {Environment: A=1}}')" "$(into ini '{Service: {Environment: [B=1]}}')"
drops "$(into json '{a: {b: 1, c: 2, d: 3}, e: null}')" "$(into json '{a: {b: 2}}')" file#/srv/a; says '2 settings are'
drops "$(into json '{a: {b: 1}, c: [1, 2]}')" "$(into json '{a: null, c: [1]}')"
drops "$(into words '{quiet: true, a: 1}')" "$(into words '{a: 2}')" file#/srv/a

# OpenWrt.
drops 'uci: {name: network.lan.proto, value: a}' 'uci: {name: network.lan, options: {proto: b}}'
drops 'uci: {name: network.lan, options: {proto: a, mtu: 1}}' 'uci: {name: network.lan.proto, value: a}' uci#network.lan
drops 'uci: {name: "firewall.@forwarding[src=a,dest=b]"}' 'uci: {name: "firewall.@forwarding[dest=b][src=a]"}'
drops 'uci: {name: dhcp.lan.list, values: [a, b]}' 'uci: {name: dhcp.lan.list, values: [a]}'
drops 'uci: {name: dhcp.lan.list, values: [a, b], only_values: false}' 'uci: {name: dhcp.lan.list, values: [a], only_values: false}' uci#dhcp.lan.list
rule='uci: {name: firewall.a, kind: rule, options: {b: c}}' purge='uci: {name: firewall.@rule, purge: true}'
drops "$rule" "$purge"
drops "$rule" "$purge, uci: {name: firewall.a, kind: rule}" uci#firewall.a
