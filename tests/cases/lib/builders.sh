# An image builder applies ./site. This copy of the machine, with its own name and network, is the build machine.
need busybox nft
mkdir site
manifest site/manifest.yaml <<'END'
- sysctl: [net.ipv4.ip_default_ttl: {value: "33"}]
- mount: [/data: {device: LABEL=only-on-the-board, fstype: ext4, options: nofail}]
- service: [pump: {ensure: running, provider: sysv}]
- exec: [nft flush ruleset: {control: {unless: "lookup('facts.offline', false)"}}]
END
quietly nft add table inet builder
build_machine() { hostname; cat /proc/sys/net/ipv4/ip_default_ttl; nft list ruleset; }
build_machine >before

# small_system FOLDER [PROGRAM...]: BusyBox with a service, nft, ccm and these programs of the machine.
small_system() {
    local program library
    busybox_system "$1"; mkdir -p "$1"/{proc,sys,dev,run,tmp,etc/init.d}
    for program in ccm nft "${@:2}"; do
        install "$(command -v "$program")" "$1/bin"
        "$LIB/copy-libraries.sh" "$1/bin/$program" "$1"
    done
    install /dev/null "$1/etc/init.d/rcS"
    printf '#!/bin/sh\n[ "$1" != start ] || touch /started\ntest -e /started\n' | install /dev/stdin "$1/etc/init.d/S50pump"
}
# with_name: the site also names the image.
with_name() { echo '    - hostname: [pump7: {}]' >>site/manifest.yaml; }
# line_of BUILDER: the code in that row of the manual's table.
line_of() { grep -m1 "^| $1 |" /checkout/docs/reference/builders.md | cut -d'`' -f2; }
# is_prepared FOLDER: the image has the site for its next boot, and the build machine is as before.
is_prepared() {
    grep -rqs ip_default_ttl "$1"/etc/sysctl.* && grep -q only-on-the-board "$1/etc/fstab" || fail "the next boot is not prepared"
    [ ! -e "$1/started" ] && [ ! -e "$1/run/ccm.lock" ] || fail "the service was started, or the lock is left"
    build_machine | diff before - || fail "the build machine has changed"
}
