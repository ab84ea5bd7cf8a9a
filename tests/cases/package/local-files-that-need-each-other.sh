# One file needs the exact version of another. They are installed into an image, then upgraded and downgraded without a network.
# Right: each run works, whatever the lists offer. With a network, a signed file's dependency comes from the mirror.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    rm -f /opt/{app,lib,other,extra}; use_mirror
    for number in 1 2; do build site app $number Depends lib $number; build site lib $number; done
    carry app-1 lib-1; image
    applies site.tgz --root disk; has_text disk/opt/lib 'site 1'
    build main app 3; build main lib 3; build main extra 1; plug
    SIGNED=1 build site other 1 Depends extra; carry other-1
    applies site.tgz; has_text /opt/extra 'main 1'
    unplug
    for number in 1 2 1; do
        carry app-$number lib-$number; applies site.tgz
        has_text /opt/app "site $number"; has_text /opt/lib "site $number"
    done
    stable site.tgz
    # The next manager must be the only one.
    rm -r "/usr/bin/${manager:?}" "/etc/${manager:?}"
}
with apk opkg
