# Settings that sshd rejects without naming a line are written in each way, without a service and with one that subscribes.
# Right: each run exits 4, also the second. The files are as before, and a new login works, also after a boot.
# Tier: slow
. "$LIB/local-sshd.sh"
sshd_service; main=/etc/ssh/sshd_config; drop_in=$main.d/10-site.conf; cp -a /etc/ssh before
# is_refused PATH RESOURCE
is_refused() {
    for service in '' "- service: [sshd: {provider: sysv, subscribe: ['file#/etc/ssh/*']}]"; do
        printf '%s\n' "- file: [$main: {ensure: present}]" "- $1" "$service" | manifest
        for run in first second; do
            refuses 4 'sshd rejects its files'; logs_in || fail "no login after the $run run of: $(cat m.yaml)"
            diff -r before /etc/ssh >diff.txt || fail "$(cat diff.txt m.yaml)"
        done
        survives
    done
}
for setting in 'AuthenticationMethods publickey,keyboard-interactive' 'AuthorizedKeysCommand /usr/bin/true' \
    'AuthorizedPrincipalsCommand /usr/bin/true' 'ListenAddress 127.0.0.1.1'; do
    is_refused "file: [$drop_in: {content: '$setting'}]"
    is_refused "line: [$main: {line: '$setting'}]"
    is_refused "file: [$main: {into: block, content: '$setting'}]"
done
is_refused "file: [$drop_in: {into: ini, values: {AuthorizedKeysCommand: /usr/bin/true}}]"

# The refresh that is still pending takes the right setting.
printf '%s\n' "- file: [$drop_in: {content: MaxAuthTries 4}]" "$service" | manifest
old=$(cat /run/sshd.pid); applies; stable; [ "$(cat /run/sshd.pid)" != "$old" ] || fail "no new server"; survives
