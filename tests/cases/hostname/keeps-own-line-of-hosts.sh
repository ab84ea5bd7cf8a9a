# The user renames a board, and sets its line of /etc/hosts as the cookbook does. A reload follows that line.
# Right: the reload runs.
hostname raspberrypi; echo raspberrypi >/etc/hostname; printf '127.0.1.1\traspberrypi\n' >/etc/hosts
manifest <<'END'
- hostname: [sensor1: {}]
- line: [own address: {path: /etc/hosts, pattern: '^127\.0\.1\.1\s', line: "127.0.1.1\tsensor1"}]
- exec: [touch /run/reloaded: {refreshonly: true, subscribe: ["line#own address"]}]
END
applies; [ -e /run/reloaded ] || fail "no reload"; stable
