# Each way to write sshd's files gets a line that sshd rejects.
# Right: the resource fails, and a new sshd still lets the user in. Warnings of sshd, and files that it does not read, do not count.
. "$LIB/local-sshd.sh"
server; main=/etc/ssh/sshd_config
echo 'Include /etc/ssh/local' >>$main
site() { printf -- '- %s\n' "$@" | manifest; }
is_refused() { site "$1"; refuses 4 'sshd rejects line' "${@:2}" m.yaml; }
is_refused "line: [$main: {line: PermitRootLogin maybe}]"
is_refused "line: [$main: {pattern: ^UsePAM, line: UsePAM}]"
is_refused "file: [$main: {into: block, content: 'Match Address 192.0.2.1/99'}]"
is_refused "file: [$main: {content: \"Match User ann\\nPort 22\\n\"}]"
is_refused "file: [/etc/ssh/local: {content: Ciphers none-such}]"
is_refused "line: [$main.d/a.conf: {create: true, line: Prot 22}]" --host box
is_refused "file: {name: '$main.d/{{ Item }}.conf', each: [a], content: Prot 22}" --undo-on-failure
mkdir drop-ins; echo 'Prot 22' >drop-ins/a.conf
is_refused "file: [$main.d: {ensure: directory, source: drop-ins, recurse: true}]"
mv $main /srv/kept; ln -s /srv/kept $main
is_refused "line: [$main: {line: Prot 22}]"
is_refused "file: [$main: {follow: true, content: Prot 22}]"

# Of several lines in one write, only the wrong one is left out.
site "line: [defaults: {path: $main}, a: {line: MaxAuthTries 4}, b: {line: Prot 22}, c: {line: MaxSessions 4}]"
refuses 4 'Bad configuration option: Prot'; [ "$(grep -c ^Max $main)" = 2 ] || fail "the right lines are missing"
kill "$(cat /run/sshd.pid)"; within 5 test ! -e /run/sshd.pid
/usr/sbin/sshd; within 10 logs_in || fail "no login"

# Without this directory, sshd exits with an error after its warnings.
rmdir /run/sshd
site "file: [$main.d/old.conf: {content: UseLogin no}, $main.d/a.conf.off: {content: Prot 22}]"; applies
site "line: [defaults: {path: $main}, a: {line: LaterKeyword no, validate: true %}, b: {line: X11Forwarding no}]"; applies
printf '#!/bin/sh\ntouch /case/called\n' >sshd; chmod +x sshd; mount --bind sshd /usr/sbin/sshd
stable; [ ! -e called ] || fail "a converged run starts sshd"
