# Has validate run the new file: a script, a download, a changed part, a setuid program, and one below --root.
# Right: it runs without privileges, and a file that cannot start is refused with the reason.
# Tier: slow
need busybox
offer() { echo "- file: {name: ${2:-/srv/tool}, ensure: present, $1}" | manifest; }
printf '#!/bin/sh\ntest ! -u "$0" && test "${A:-1}" = 1\n' >script
for command in % ./% 'env A=1 %' 'timeout 999 %' "sh -c '% x'"; do
    rm -f /srv/tool; offer "source: script, mode: '4755', validate: \"$command\""
    applies --noop m.yaml; applies; stable
    [ "$(stat -c %a /srv/tool)" = 4755 ] || fail "$command: the mode is lost"
done
echo '- line: {name: /srv/tool, line: "true", validate: "%"}' | manifest; applies
[ -u /srv/tool ] || fail "line loses the setuid bit"
offer 'into: block, content: exit 3, validate: "%"'; refuses 4 'with exit code 3'

offer 'source: script, mode: "0755", validate: env A=2 %' /srv/new; refuses 4 'with exit code 1'
offer 'source: script, validate: "%"' /srv/new; refuses 4 '/srv/new: it is not executable'
offer 'content: "", mode: "0755", validate: env %' /srv/new; refuses 4 'neither a program'
mkdir /srv/noexec; mount -t tmpfs -o noexec none /srv/noexec
offer 'source: script, mode: "0755", validate: "%"' /srv/noexec/new; refuses 4 noexec
[ -z "$(find /srv -name '*new*')" ] || fail "a refused file is left"

busybox httpd -p 127.0.0.1:8099 -h "$PWD"
offer 'source: "http://127.0.0.1:8099/script", mode: "0755", validate: "%"' /srv/new; applies; stable

busybox_system /srv/disk
offer 'content: "#!/bin/sh\ntest ! -e /srv/disk", mode: "0755", validate: "%"' /bin/tool; applies --root /srv/disk m.yaml
[ -x /srv/disk/bin/tool ] || fail "nothing is installed below --root"
