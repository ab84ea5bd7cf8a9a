# A router removes a package, and wants another with the same first word that no feed has. This opkg is a stand-in.
# Right: the removal is refused only if the router may need the package to reach its feed.
echo ID=openwrt >/etc/os-release; mkdir -p /usr/lib/opkg /var/opkg-lists; touch /var/opkg-lists/main
printf '#!/bin/sh\ncase " $* " in *" remove "*) : >/usr/lib/opkg/status ;; *" install "*) exit 255 ;; esac\n' | install /dev/stdin /usr/bin/opkg; PATH=/usr/bin:$PATH
replace() {
    printf '%s\n' "Package: $1" 'Version: 1' 'Status: install user installed' 'Architecture: all' '' >/usr/lib/opkg/status
    manifest <<<"- package: [defaults: {provider: opkg}, $1: {ensure: absent}, $2: {ensure: present}]"
}
replace collectd-mod-cpu collectd-mod-ping; refuses 4 'package#collectd-mod-cpu changed'
replace wpad-basic wpad-openssl; refuses 4 'nothing is removed until wpad-openssl is downloaded'
