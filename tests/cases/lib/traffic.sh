# Counts the bytes on an interface: loopback, or the line of slow-line.sh.
need ip
ip link set lo mtu 1500 gso_max_segs 1

# bytes: all that has crossed so far, in both directions and with packet headers.
bytes() { awk '$1 == "lo:" { print $2 }' /proc/net/dev; }
# metered COMMAND...: runs the command, and sets `used` to its bytes.
metered() { local before; before=$(bytes); "$@"; used=$(($(bytes) - before)); }
# downloads COUNT FILE COMMAND...: the command must cost that many times the file, rounded down.
downloads() {
    metered "${@:3}"
    [ $((used / $(stat -c %s "$2"))) = "$1" ] || fail "${*:3}: $used bytes are not $1 times $2"
}
