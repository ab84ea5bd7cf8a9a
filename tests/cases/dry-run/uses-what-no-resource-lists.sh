# Later resources use the file that a role's daemon makes, a section of a role's uci file, and a group from a role's line.
# Right: each dry run succeeds, as its real run does.
after() { manifest role.yaml <<<"- $1"; manifest <<<$'- apply: [role.yaml: {}]\n'"- $2"; applies --noop m.yaml; applies; }
mkdir -p /etc/config; echo "config interface 'lan'" >/etc/config/network; echo "config interface 'guest'" >network
install /dev/null /etc/init.d/rcS; install /dev/stdin /etc/init.d/S50demo <<'END'
#!/bin/sh
case $1 in start) mkdir /var/lib/demo; touch /var/lib/demo/settings;; status) test -e /var/lib/demo || exit 3;; esac
END
after 'service: [demo: {ensure: running, provider: sysv}]' 'line: [/var/lib/demo/settings: {line: port=80}]'
after 'file: [/etc/config/network: {ensure: present, source: network}]' 'uci: [network.guest.proto: {value: static}]'
after 'line: [/etc/group: {line: "media:x:2500:"}]' 'file: [/srv/media: {ensure: directory, group: media}]'
