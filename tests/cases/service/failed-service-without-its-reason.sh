# A typo in a configuration keeps a daemon from starting. Its unit has Restart=on-failure, as those of haproxy, mosquitto and unbound do.
# Right: the failure shows what the daemon has said.
# Tier: slow
. "$LIB/systemd.sh"
boot_with_journal
# Each daemon lives until the journal has its last line.
printf '#!/bin/sh\nuntil journalctl -u "$1" -o cat | grep -qF "$2"; do sleep 0.05; done\n' | install /dev/stdin /usr/local/bin/await-log
printf '%s\n' '#!/bin/sh' 'grep -q good /etc/web.conf || { echo "web.conf:1: unknown keyword" >&2; await-log web keyword; exit 1; }' \
    'sleep 900 &' >/usr/local/bin/web
chmod +x /usr/local/bin/web; echo good >/etc/web.conf
unit web.service '[Service]' Type=forking 'ExecStartPre=/bin/sleep 3' ExecStart=/usr/local/bin/web Restart=on-failure RestartSec=0
systemctl start web || fail "setup: the daemon does not start"
manifest <<'END'
- file: [/etc/web.conf: {ensure: present, content: typo}]
- service: [web: {subscribe: ["file#/etc/web.conf"]}]
END
refuses 4 'service#web failed'
within 10 logged web 'unknown keyword' || fail "setup: the journal lacks the message"
grep -q 'unknown keyword' out.txt || fail "the daemon's message is in the journal, and not in the failure"

# A daemon that dies after its start, says much, and quotes a private file.
unit talker.service '[Service]' 'ExecStart=/bin/sh -c "cat /etc/talker.conf; until rm /case/die 2>/dev/null; do sleep 0.05; done; exit 1"'
echo 'await-log talker "$(tail -1 /etc/talker.conf)"; touch /case/die; until systemctl -q is-failed talker; do sleep 0.05; done' >crash
seq -f 'earlier %g' 30 >/etc/talker.conf
manifest <<<'- service: [talker: {ensure: running, health_checks: [command: sh /case/crash]}]'
refuses 4 'earlier 11'
! grep -q 'earlier 10' out.txt || fail "more than 20 lines"
manifest <<'END'
- file: [/etc/talker.conf: {ensure: present, content: "password hunter2\n", mode: "0600"}]
- service: [talker: {subscribe: ["file#/etc/talker.conf"], health_checks: [command: sh /case/crash]}]
END
refuses 4 'log: REDACTED'
! grep -E 'hunter2|earlier' out.txt || fail "a secret or an old line is shown"
