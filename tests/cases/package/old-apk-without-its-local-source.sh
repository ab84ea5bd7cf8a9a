# The only source is a stick that is gone. The mock answers as apk 2.12.1 does, which still exits 0.
# Right: an upgrade fails, and a package that only provides a removed name stays.
mkdir -p /etc/apk /lib/apk/db /var/cache/apk; echo /media/usb/apks >/etc/apk/repositories; echo dns-full >/etc/apk/world
printf '%s\n' P:dns-full V:1-r1 A:noarch p:dns '' >/lib/apk/db/installed
install /dev/stdin /usr/bin/apk <<'END'
#!/bin/sh
echo "$*" >>/srv/calls
echo 'WARNING: Ignoring /media/usb/apks: No such file or directory' >&2
[ "$1" != update ] || echo 'OK: 1 distinct packages available'
END
manifest <<<'- package: ["*": {ensure: latest, provider: apk}]'
refuses 4 'no source of packages'
manifest <<<'- package: [dns: {ensure: absent, provider: apk}]'
stable
exits 1 grep '^del.*dns-full' /srv/calls || fail "the provider is removed"
