# Beside the feeds, /etc/opkg has the architectures that the machine accepts. One file recommends a package of the feed.
# Right: a file for such an architecture is installed. With a network, so is the recommended package.
. "$LIB/package-mirror.sh"
check() {
    use_mirror
    printf '%s\n' 'arch all 1' 'arch board 10' >/etc/opkg/arch.conf
    build site app 1
    sed -i 's/: all/: board/' control; tar czf control.tar.gz ./control; tar czf "$file" ./debian-binary ./data.tar.gz ./control.tar.gz
    carry app-1; applies site.tgz; has_text /opt/app 'site 1'
    build main extra 1; plug
    build site other 1 Recommends extra
    carry other-1; applies site.tgz; has_text /opt/extra 'main 1'
}
with opkg
