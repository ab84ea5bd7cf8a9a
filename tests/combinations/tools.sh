#!/bin/sh
# Stand-ins that only keep a state, chosen by the name of the link. memory.rs has the same ones.
case ${0##*/}:$1:$2 in
    apk:upgrade:--simulate) [ -e '/var/packages/*' ] || echo '(1/1) Upgrading base (1 -> 2)' ;;
    apk:upgrade:) echo 2 >'/var/packages/*' ;;
    modprobe:-r:*) rmdir "/sys/module/$2" ;;
    modprobe:*) mkdir "/sys/module/$1" ;;
    opkg:status:*) [ ! -e "/var/packages/$2" ] || printf 'Package: %s\nVersion: 1\nStatus: install user installed\n' "$2" ;;
    opkg:install:*) shift; for name; do echo 1 >"/var/packages/$name"; done ;;
    opkg:remove:*) shift; for name; do rm -f "/var/packages/$name"; done ;;
    tick:*) echo tick >>"/var/ticks/$1" ;;
    untick:*) rm -f "/var/ticks/$1" ;;
    update-rc.d:*:enable) ln -sf "../init.d/$1" "/etc/rc2.d/S50$1" ;;
    update-rc.d:*:disable) rm -f "/etc/rc2.d/S50$1" ;;
esac
