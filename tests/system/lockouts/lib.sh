# What a row can use, and the defaults that it can replace. See README.md.

dhcp=192.0.2.100
slaac=2001:db8::5054:ff:fe00:0

address=192.0.2.2
ends=undone
boots=no
flags=
during() { :; }
after() { :; }

fail() { echo "$*"; exit 1; }

# write PATH: writes the input to a file that only root can read, as netplan and NetworkManager demand.
write() { mkdir -p "${1%/*}" && (umask 077 && cat >"$1"); }

# start UNIT: enables and starts it.
start() { systemctl --quiet --no-reload enable "$1" && systemctl start "$1"; }

# The input is the list of resources of the trial.
manifest() { { printf 'ccm:\n  resources:\n'; sed 's/^/    /'; } >m.yaml; }

# Each of these starts a network manager. The input is its configuration of eth0.
with_ifupdown() {
    { printf 'source /etc/network/interfaces.d/*\nauto lo eth0\niface lo inet loopback\n'; cat; } >/etc/network/interfaces
    start networking
}
with_networkd() {
    { printf '[Match]\nName=eth0\n[Network]\n'; cat; } >/etc/systemd/network/50-lan.network
    start systemd-networkd
}
with_netplan() {
    { printf 'network:\n  version: 2\n  ethernets:\n    eth0:\n'; sed 's/^/      /'; } | write /etc/netplan/50-lan.yaml
    netplan generate
    systemctl daemon-reload
    systemctl start systemd-networkd
}
with_networkmanager() {
    { printf '[connection]\nid=lan\ntype=ethernet\ninterface-name=eth0\n'; cat; } | write /etc/NetworkManager/system-connections/lan.nmconnection
    start NetworkManager
}

# The network of the rows that are about something else.
with_address() { printf 'iface eth0 inet static\n  address 192.0.2.2/24\n  gateway 192.0.2.1\n' | with_ifupdown; }
with_ipv6_address() { printf 'iface eth0 inet6 static\n  address 2001:db8::2/64\n  gateway 2001:db8::1\n' | with_ifupdown; }

# What an undo must bring back, in a form that can be compared. It leaves out new links, the addresses and routes of
# the links `ctr*` of containers, and what the kernel, DHCP and router advertisements add by themselves.
network() {
    {
        ip -oneline link | grep -f links.before | sed -E 's/^[0-9]+: //; s/ (qdisc|state|qlen) [^ \\]*//g; s/\\.*//'
        ip -oneline address show scope global permanent | sed -E 's/^[0-9]+: //; s/ tentative//; s/ *\\.*//'
        for family in -4 -6; do
            ip $family route show table all | grep -Ev 'proto (kernel|ra|dhcp)' | sed 's/ *$//'
            ip $family rule
        done
    } | grep -v ctr | sort
    # The order of rules matters, but not that of tables and chains.
    nft --stateless list ruleset 2>/dev/null |
        awk '/^table/ { table = $0; chain = "" } /^\t[a-z].*[{]$/ { chain = $2 } NF && !/^\t?}$/ { print table chain "|" $0 }' |
        sort --stable --field-separator='|' --key=1,1
    # A legacy table cannot be removed. Empty, it has no effect.
    for save in iptables-legacy-save ip6tables-legacy-save; do
        $save | sed -E '/^([#*]|COMMIT|:[A-Z]+ ACCEPT)/d; s/ \[.*\]$//'
    done
}
