# Package files of a site, beside a mirror that a case can switch off. For use within `with`.
. "$LIB/package-managers.sh"
need busybox wget openssl
APK_FORMAT=2

# use_mirror: the only source is /srv/main, over HTTP. It cannot be reached before `plug`.
use_mirror() {
    local address=http://127.0.0.1:8099
    case $manager in
        apt) echo "deb [trusted=yes] $address/ ./" >/etc/apt/sources.list; echo 'Acquire::Retries "0";' >/etc/apt/apt.conf.d/once ;;
        dnf)
            sed -i "s#^baseurl=.*#baseurl=$address\nretries=1#" /etc/yum.repos.d/ours.repo; echo ID=fedora >/etc/os-release
            # The plugin `local` would make a second source of every installed package.
            echo plugins=0 >>/etc/dnf/dnf.conf
            ;;
        apk) echo $address >/etc/apk/repositories; echo ID=alpine >/etc/os-release ;;
        opkg) echo "src main $address" >/etc/opkg/distfeeds.conf; echo ID=openwrt >/etc/os-release ;;
    esac
}
# plug: writes the index of the mirror, serves it, and fetches its lists. `unplug` ends the server.
plug() {
    index main
    # A later index must look newer, also within the same second.
    find /srv/main -type f -exec touch -d '1 hour ago' {} +
    busybox httpd -f -p 127.0.0.1:8099 -h /srv/main & server=$!
    listens 8099
    case $manager in
        apt) quietly apt-get --error-on=any update ;;
        dnf) quietly dnf --refresh makecache ;;
        *) quietly "$manager" update ;;
    esac
}
unplug() { kill $server; wait $server 2>/dev/null; return 0; }

# build SOURCE NAME NUMBER [FIELD OTHER [NUMBER]]: as `pack`. The package writes "SOURCE NUMBER" to /opt/NAME.
build() { rm -rf "$2"; mkdir -p "$2/opt"; echo "$1 $3" >"$2/opt/$2"; pack "$@"; }
# from_file NAME [PROPERTIES]: prints the entry that installs the only version of NAME in /srv/site.
from_file() { echo "$1: {source: $(echo /srv/site/"$1"[-_]*.???), ${2:-ensure: present}}"; }
# come_from SOURCE NAME...: version 1 of these packages is installed, in the build of that source.
come_from() { local name; for name in "${@:2}"; do has "$name" 1 || fail "$name is not installed"; has_text "/opt/$name" "$1 1"; done; }
# drop NAME...: removes packages without ccm.
drop() {
    case $manager in
        apt) quietly dpkg --purge "$@" ;;
        dnf) quietly rpm -e "$@" ;;
        apk) quietly apk del --no-network "$@" ;;
        opkg) quietly opkg remove --force-depends "$@" ;;
    esac
}
# carry NAME-NUMBER...: site.tgz installs these files of /srv/site, in this order.
carry() {
    local name path
    rm -rf site; mkdir site
    for name; do
        path=$(echo /srv/site/"${name%-*}"[-_]"${name##*-}"-*.???)
        cp "$path" site/
        echo "- package: [${name%-*}: {ensure: present, source: ${path##*/}}]"
    done >resources.yaml
    manifest site/manifest.yaml <resources.yaml
    tar czf site.tgz site
}

# image: ./disk has apk or opkg with its configuration, and the programs that the manager needs.
image() {
    mkdir disk; quietly mount -t tmpfs -o mode=755 none disk
    busybox_system disk
    mkdir -p disk/{usr/bin,dev,proc,sys,run,opt}; mkdir -m 1777 disk/tmp
    cp -L --parents -t disk "/usr/bin/$manager" /etc/os-release; "$LIB/copy-libraries.sh" "/usr/bin/$manager" disk
    case $manager in
        apk) mkdir -p disk/{lib/apk,var/cache/apk}; cp -r /etc/apk disk/etc/; cp -r /lib/apk/db disk/lib/apk/ ;;
        opkg) cp -r --parents /etc/opkg{,.conf} /usr/lib/opkg disk/; ln -s tmp disk/var ;;
    esac
}
