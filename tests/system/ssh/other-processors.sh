# A PC with the package of binaries applies a site on ARMv7, and on MIPS of both byte orders.
# Right: each gets its own build, once. It applies the site, is then stable, and keeps a trial.
. "$LIB/ssh.sh"
need sshd ssh systemctl qemu-arm-static
ends 0 dpkg -i /files/ccm-binaries_*_all.deb
mkdir site; echo 'on {{ Facts.host.info.hostname }}' >site/motd.templ; head -c 300000 /dev/urandom >site/large
manifest site/manifest.yaml <<'END'
- file:
    - /srv/motd: {ensure: present, content: "{{ template('motd.templ') }}"}
    - /srv/large: {ensure: present, source: large}
END
manifest <<<'- file: [/srv/tried: {ensure: present, content: kept}]'
port=2200
while read -r -u 3 host processor triple; do
    usermod -s /bin/sh root
    SETUP="mkdir -p /var/lib/ccm; mkdir -m 700 /opt/$host; mount --bind /opt/$host /var/lib/ccm" target "$host" $((++port))
    unset CCM_BINARIES
    # The shell of BusyBox would prefer its own uname.
    [ ! -L /opt/box/sh ] || cp --remove-destination /bin/dash /opt/box/sh
    binary=/usr/share/ccm/binaries/ccm-$(ccm --version)-$triple
    [ -e "$binary" ] || binary=${binary/\/ccm-/\/ccm-mini-}
    [ -e "$binary" ] || fail "the package has no build for $triple"
    echo "$processor $(command -v "qemu-$host-static") $binary" >/opt/processor
    ln -sf /run/uname /opt/box/uname; usermod -s "$DATA/emulated-login" root

    applies --host "$host" site
    on "$host" cmp "$(copies "$host")" "$binary" || fail "$host has not got $binary"
    [ "$(on "$host" cat /srv/motd)" = "on $host" ] && on "$host" cmp /srv/large - <site/large || fail "$host has other files"
    copy=$(on "$host" stat -c %i "$(copies "$host")")
    stable --host "$host" site
    applies --host "$host" --confirm-within 10m m.yaml; says 'is kept'
    [ "$(on "$host" cat /srv/tried)" = kept ] || fail "$host has undone the trial"
    [ "$(on "$host" stat -c %i "$(copies "$host")")" = "$copy" ] || fail "$host has got ccm again"
done 3<<'END'
arm     armv7l  armv7-unknown-linux-musleabihf
mips    mips    mips-unknown-linux-musl
mipsel  mips    mipsel-unknown-linux-musl
END
