# BusyBox's DHCP client gives addresses no lifetime, so they look static. During trials a first lease arrives, a command replaces the
# address, a restarted client gets another one, and the client is stopped. Right: what the client has got stays, and the rest is undone.
# Tier: slow
. "$LIB/trial.sh"
operator && ip link set lan up
mkdir bin && ln -s "$(command -v busybox)" bin/udhcpc
cat >client <<END
#!/bin/sh
pkill -x udhcpc; ip -4 address flush dev lan
$PWD/bin/udhcpc -f -t 1000 -s /bin/true -i lan >/dev/null 2>&1 &
ip address add "\$1/24" dev lan; ip route add default via 192.0.2.1 src "\$1"
END
chmod +x client && ./client 192.0.2.2 && ip -4 address flush dev lan
within 5 pgrep -x udhcpc || fail "setup: no client"
view() { ip -4 -br address; ip route; }
on_trial true
address && view >before.txt
ends 0 ccm undo
view | diff before.txt - || fail "the first lease was touched"
is_taken_back view 'ip -4 address flush dev lan; ip address add 192.0.2.9/24 dev lan'
on_trial "$PWD/client 192.0.2.3"
view >before.txt
ends 0 ccm undo
view | diff before.txt - || fail "the new lease was touched"
is_taken_back view 'pkill -x udhcpc; ip -4 address flush dev lan; ip address add 192.0.3.2/24 dev lan; ip route add default via 192.0.3.1'
