# sshd is retired, or runs with `-f`, so its usual file is gone.
# Right: the file goes with `validate: true %`, or together with the program. A server with another file is restarted.
. "$LIB/local-sshd.sh"
sshd_service; main=/etc/ssh/sshd_config; cp $main /etc/ssh/site_config
manifest <<<"- file: [$main: {ensure: absent}]"; refuses 4 "ccm has put back $main"
cp /usr/sbin/sshd sshd.old; echo '    - exec: [rm /usr/sbin/sshd: {}]' >>m.yaml
applies; [ ! -e $main ] || fail "the file stays without its program"
cp sshd.old /usr/sbin/sshd; cp /etc/ssh/site_config $main
manifest <<<"- file: [$main: {ensure: absent, validate: true %}]"; applies; [ ! -e $main ] || fail "the file stays"

sed -i 's|/usr/sbin/sshd|& -f /etc/ssh/site_config|' /etc/init.d/sshd; cp /etc/init.d/sshd{,.sftp}
for name in sshd sshd.sftp; do
    old=$(cat /run/sshd.pid)
    manifest <<END
- line: [/etc/ssh/site_config: {line: "# $name"}]
- service: [$name: {provider: sysv, subscribe: ['line#/etc/ssh/site_config']}]
END
    applies; [ "$(cat /run/sshd.pid)" != "$old" ] && logs_in || fail "no new server for $name"
done
