# The power fails during a trial that has disabled dnsmasq. The next boot is quick.
# Right: soon after its end dnsmasq runs, although procd has not listed its link, and the system log names the undo.
. "$LIB/openwrt.sh"
router; lan
need python3
python3 -uc 'import socket
log = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM); log.bind("/dev/log")
while True: print(log.recv(65536).decode())' >syslog &
within 30 test -S /dev/log
power_on
manifest <<<'- service: [dnsmasq: {ensure: stopped, enable: false}]'
applies --confirm-within 5m m.yaml
pkill -KILL -f 'undo --watch' || fail "the trial has no watcher"
power_on
# ccm gives up waiting for the end of a boot after a minute.
PATIENCE=40 within 12 grep -qs 'Run 1 is undone: ' syslog || fail "nothing is logged: $(ccm history)"
test -e /run/dhcp || fail "the LAN has no DHCP server"
