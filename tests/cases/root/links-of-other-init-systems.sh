# The user enables and disables a service on cards with runit, Buildroot and OpenWrt, whose programs cannot run.
# Right: the next boot starts it, or does not. /sbin/init decides the init system, although systemctl is installed too.
# Evidence: runsvdir(8); Buildroot's /etc/init.d/rcS; `enable` in OpenWrt's /etc/rc.common
# Tier: slow
need runsv
# card FIRST-PROGRAM PROGRAM...
card() {
    rm -rf disk && mkdir -p disk/{etc/init.d,dev,proc,run,sys,tmp,var}
    echo 'root:x:0:0::/root:/bin/sh' >disk/etc/passwd && echo 'root:x:0:' >disk/etc/group
    for program in /bin/sh /bin/systemctl /sbin/reboot "$@"; do printf '\177ELF\0' | install -D /dev/stdin disk$program; done
    [ $1 = /sbin/init ] || ln -s $1 disk/sbin/init
}
enable() { manifest <<<"- service: [web: {enable: $1}]"; applies --root disk m.yaml; stable --root disk m.yaml; }

card /bin/runit-init /bin/sv
mkdir -p disk/etc/runit/runsvdir/default && ln -s /run/runit/runsvdir/current disk/var/service
printf '#!/bin/sh\ntouch %s/started\nexec sleep 9\n' "$PWD" | install -D /dev/stdin disk/etc/sv/web/run
touch disk/etc/sv/web/down
# runit_starts TRIES
runit_starts() {
    rm -f started
    unshare --mount --pid --fork sh -c 'mount --bind disk/etc/sv /etc/sv; runsvdir disk/etc/runit/runsvdir/default &
        for try in $(seq "$0"); do [ -e started ] || sleep 0.2; done' "$1"
    [ -e started ]
}
enable true
runit_starts $((PATIENCE * 5 + 15)) || fail "runit does not start the service"
enable false
! runit_starts 15 || fail "runit still starts the service"

card /bin/busybox /etc/init.d/rcS
echo 'echo web' | install -m 750 /dev/stdin disk/etc/init.d/S50web
enable false
[ "$(cd disk/etc/init.d && echo *web)" = K50web ] || fail "the script still begins with S"
enable true
[ "$(stat -c %a disk/etc/init.d/*web) $(sh disk/etc/init.d/S50web)" = '750 web' ] || fail "the script is not as it was"

card /sbin/init /sbin/procd /bin/ubus
printf '#!/bin/sh /etc/rc.common\nSTART=95\nSTOP=01\nUSE_PROCD=1\n' | install /dev/stdin disk/etc/init.d/web
enable true
[ "$(readlink disk/etc/rc.d/{S95,K01}web | xargs)" = '../init.d/web ../init.d/web' ] || fail "links: $(ls disk/etc/rc.d)"
enable false
[ -z "$(ls disk/etc/rc.d)" ] || fail "links are left"
