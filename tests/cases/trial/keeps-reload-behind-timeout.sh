# A trial changes sshd's port, and reloads it behind `timeout`, `env` or `if`.
# Right: each command counts as a reload.
# Tier: slow
. "$LIB/slips.sh"
need systemctl
mkdir -p /etc/ssh /opt/mock; echo '# old' >/etc/ssh/sshd_config; install /dev/stdin /opt/mock/service <<<'#!/bin/sh'
for command in 'timeout 30 service ssh reload' 'env LC_ALL=C service ssh reload' 'if true; then service ssh reload; fi'; do
    manifest <<END
- file: [/etc/ssh/sshd_config: {content: "Port 2222\n"}]
- exec: [step: {provider: shell, command: "$command", undo: "true", path: "/opt/mock:/usr/bin:/bin"}]
END
    applies m.yaml --confirm-within 10m
    grep -q 'Changed Resources: *2' out.txt || fail "not two changes with: $command"
    lacks 'nothing reloads'; ends 0 ccm undo
done
