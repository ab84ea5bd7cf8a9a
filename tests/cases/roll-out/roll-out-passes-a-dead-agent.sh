# Upgrades ccm on three machines, one at a time, and restarts the agent under runit. The new file is for another processor.
# Right: the roll-out fails and stops at the first machine. The others keep an agent that runs.
# Evidence: https://github.com/saltstack/salt/issues/58795, https://github.com/nlewo/comin/issues/59
. "$LIB/mesh-agents.sh"
need busybox
server; record a b c
echo '- file: {name: /opt/m/motd, ensure: present, content: hello}' | module
ccm mesh publish FLEET >/dev/null || fail "set-up: publish"
machine a; machine b; machine c
within 30 current || fail "set-up: $(head -1 status.txt)"
mkdir www; cp /usr/local/bin/ccm www/ccm
printf '\x2b' | dd of=www/ccm bs=1 seek=18 conv=notrunc status=none
busybox httpd -p 127.0.0.1:8080 -h www
module <<EOF
- file: {name: /opt/m/ccm, ensure: present, mode: "0755", source: "http://127.0.0.1:8080/ccm", checksum: "$(sha256sum <www/ccm | cut -c1-64)"}
- service: {name: ccm-agent, provider: runit, ensure: running, subscribe: ["file#/opt/m/ccm"]}
EOF
ends 1 ccm mesh publish FLEET --batch 1 --wait 15s
grep -q '1 failed, 2 not published' out.txt || fail "$(cat out.txt)"
within 15 cmp -s a/ccm www/ccm || fail "set-up: a has not got the new file"
for name in b c; do cmp -s $name/ccm /usr/local/bin/ccm || fail "$name has got the new file"; done
exits 1 current && grep -q ' 2 current$' status.txt || fail "$(cat status.txt)"
