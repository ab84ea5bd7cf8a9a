# A trial changes sshd's port, and a command prints a reminder, or reloads sshd in a wrapper.
# Right: only a real reload counts. Without --allow-irreversible, this check refuses the trial.
# Tier: slow
need systemctl
mkdir -p /etc/ssh /opt/mock; echo '# old' >/etc/ssh/sshd_config
for program in service sudo kill logger; do printf '#!/bin/sh\n' | install /dev/stdin /opt/mock/$program; done
# leaves COUNT COMMAND [PROPERTY]: after this command, that many files are unread.
leaves() {
    manifest <<END
- file: [/etc/ssh/sshd_config: {content: "Port 2222\n"}]
- exec:
    - step:
        provider: shell
        undo: "true"
        path: /opt/mock:/usr/bin:/bin
        ${3:-}
        command: |
$(sed 's/^/          /' <<<"$2")
END
    applies m.yaml --confirm-within 10m --allow-irreversible
    grep -q 'Changed Resources: *2' out.txt && [ "$(grep -c 'nothing reloads' out.txt)" = "$1" ] || fail "not $1 after $2: $(cat out.txt)"
    ends 0 ccm undo
}
for command in 'echo done' 'echo "please restart ssh later"' 'true # TODO: reload sshd' "logger 'saved; reload sshd soon'" \
    "sh -c 'printf \"restart ssh\" >&2'"; do
    leaves 1 "$command"
done
leaves 1 'echo "please restart ssh later"' 'subscribe: [file#/etc/ssh/sshd_config]'
for command in 'service ssh reload' 'sudo service ssh restart' "sh -c 'echo a; service ssh reload'" 'echo service ssh reload | sh' \
    'echo "now #1" && service ssh reload' 'echo "$(service ssh reload)"' 'echo service ssh reload >/srv/do; sh /srv/do' \
    $'sh <<END\n# it\'s time\nservice ssh reload\nEND' '/opt/mock/kill -HUP $(cat /run/sshd.pid)' \
    "bash -c 'sudo systemctl reload ssh&>/dev/null'" "trap 'sudo systemctl reload ssh;' EXIT" \
    $'sh -ce \'\nsudo systemctl reload ssh\n\''; do
    leaves 0 "$command"
done
