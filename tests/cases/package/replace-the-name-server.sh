# A router replaces dnsmasq by dnsmasq-full, and wpad-basic by a package that conflicts with it. Without them it cannot reach its feed.
# Right: the new packages and their dependencies are downloaded first. If that fails, nothing is removed.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    echo ID=openwrt >/etc/os-release
    pack main dnsmasq 1; pack main dnsmasq-full 1 Depends $'nettle\nProvides: dnsmasq'; pack main nettle 1; pack main tool 1
    pack main wpad-basic 1; pack main wpad-openssl 1 Conflicts wpad-basic; index main; add dnsmasq wpad-basic
    # opkg has no cache for file://.
    need busybox wget; busybox httpd -p 127.0.0.1:8000 -h /srv
    echo 'src main http://127.0.0.1:8000/main' >/etc/opkg/distfeeds.conf
    # The feed is gone with the first removal.
    mv "/usr/bin/$manager" "/usr/bin/$manager.real"
    printf '#!/bin/sh\n[ "$1" != remove ] || mv /srv/main /srv/gone\nexec %s.real "$@"\n' "$manager" | install /dev/stdin "/usr/bin/$manager"
    hash -r
    wants 'dnsmasq: {ensure: absent}' 'dnsmasq-ful: {ensure: present}'
    refused 'nothing is removed until dnsmasq-ful is downloaded'; has dnsmasq || fail "removed for a typing mistake"
    mv /srv/main/nettle*.ipk .
    wants 'dnsmasq: {ensure: absent}' 'dnsmasq-full: {ensure: present}'
    refused 'nothing is removed until dnsmasq-full is downloaded'; has dnsmasq || fail "removed without a dependency of its successor"
    mv nettle*.ipk /srv/main
    { packages 'dnsmasq: {ensure: absent}' 'wpad-basic: {ensure: absent}' 'dnsmasq-full: {ensure: present}'
      echo '- exec: [/bin/true: {creates: /etc}]'
      packages 'wpad-openssl: {ensure: present}' 'tool: {ensure: present}'; } | manifest
    converges
    [ -e /srv/gone ] && has nettle && has tool || fail "a package is missing"
    [ ! -e /var/lib/ccm/downloaded-packages ] || fail "the downloads stay in memory"
    mv /srv/gone /srv/main
    wants 'dnsmasq-full: {ensure: absent}' 'dnsmasq: {ensure: present}'; converges
}
with opkg
