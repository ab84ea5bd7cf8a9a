# A manifest with the cookbook's "upgrade everything" reaches a router with OpenWrt 25.12, which has apk.
# Right: it is refused, as with opkg. OpenWrt's advice has not changed. Alpine is upgraded.
# Evidence: https://github.com/openwrt/openwrt/issues/23068 and 22429.
rm -f /etc/os-release /usr/bin/{apt-get,dnf}; printf '%s\n' 'ID="openwrt"' 'ID_LIKE="lede openwrt"' 'VERSION_ID="25.12.0"' >/etc/os-release
# An opkg elsewhere on PATH would be chosen first.
PATH=/usr/local/bin:/usr/bin:/bin
mkdir -p /etc/apk /lib/apk/db; echo netifd >/etc/apk/world; printf 'P:netifd\nV:1-r1\nA:x86_64\n\n' >/lib/apk/db/installed
install /dev/stdin /usr/bin/apk <<'END'
#!/bin/sh
[ "$1" = upgrade ] && grep -q V:1 /lib/apk/db/installed || exit 0
echo '(1/1) Upgrading netifd (1-r1 -> 2-r1)'
case "$*" in *--simulate*) ;; *) sed -i s/V:1/V:2/ /lib/apk/db/installed ;; esac
END
manifest <<<'- package: ["*": {ensure: latest}]'
refuses 4 sysupgrade
grep -q V:1 /lib/apk/db/installed || fail "all packages of the router were upgraded"
manifest one.yaml <<<'- package: [netifd: {ensure: present, autoremove: true}]'
stable one.yaml
echo ID=alpine >/etc/os-release; applies
grep -q V:2 /lib/apk/db/installed || fail "Alpine is not upgraded"
