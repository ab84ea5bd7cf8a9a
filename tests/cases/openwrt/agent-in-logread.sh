# The agent runs under procd, which logs all of standard error as `daemon.err`, with a time of its own.
# Right: with the variable of our script, lines go to the system log with their level and no second time. Without a system log, none is lost.
need python3
mkdir -p /etc/choria/ccm
echo '- exec: [/bin/false: {}]' | manifest /etc/choria/ccm/site.yaml
echo 'manifests: [/etc/choria/ccm/site.yaml]' >/etc/choria/ccm/agent.yaml
agent() { env "$(grep -o 'CCM_SYSLOG=.*' /checkout/examples/agent/ccm-agent.procd)" ccm agent 2>stderr.txt & }
agent
within 30 grep -qs 'level=ERROR' stderr.txt || fail "without a system log: $(cat stderr.txt)"
kill $!; wait $!

python3 -uc 'import socket
log = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM); log.bind("/dev/log")
while True: print(log.recv(65536).decode())' >log.txt &
within 30 test -S /dev/log
agent
start='[A-Z][a-z]{2} [ 0-9]{2} [0-9:]{8} ccm\[[0-9]+\]: level='
within 30 grep -qE "^<27>${start}ERROR" log.txt || fail "no error: $(cat log.txt stderr.txt)"
grep -qE "^<30>${start}INFO" log.txt || fail "no line of the level info: $(cat log.txt)"
