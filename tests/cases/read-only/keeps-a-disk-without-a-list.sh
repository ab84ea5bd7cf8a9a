# Alpine is installed on a disk, and also has lbu. The site installs a script.
# Right: apk gets no protected paths.
. "$LIB/alpine.sh"
as_alpine; mkdir -p /etc/{lbu,apk/protected_paths.d}; install /bin/true /usr/sbin/lbu
manifest <<<'- file: [/usr/local/bin/backup: {content: "#!/bin/sh\n", mode: "0755"}]'
applies; [ -x /usr/local/bin/backup ] && [ -z "$(ls /etc/apk/protected_paths.d)" ] || fail "no script, or a list"
