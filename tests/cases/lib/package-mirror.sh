# Package files of a site, beside a mirror that a case can switch off. For apt, apk and opkg, within `with`.
. "$LIB/package-managers.sh"
need busybox wget openssl

# use_mirror: the only source is /srv/main, over HTTP. It cannot be reached before `plug`.
use_mirror() {
    local address=http://127.0.0.1:8099
    case $manager in
        apt) echo "deb [trusted=yes] $address/ ./" >/etc/apt/sources.list; echo 'Acquire::Retries "0";' >/etc/apt/apt.conf.d/once ;;
        apk) echo $address >/etc/apk/repositories; echo ID=alpine >/etc/os-release ;;
        opkg) echo "src main $address" >/etc/opkg/distfeeds.conf; echo ID=openwrt >/etc/os-release ;;
    esac
}
# plug: writes the index of the mirror, serves it, and fetches its lists. `unplug` ends the server.
plug() {
    if [ "$manager" = apk ]; then alpine_index; else index main; fi
    # A later index must look newer, also within the same second.
    find /srv/main -type f -exec touch -d '1 hour ago' {} +
    busybox httpd -f -p 127.0.0.1:8099 -h /srv/main & server=$!
    listens 8099
    if [ "$manager" = apt ]; then quietly apt-get --error-on=any update; else quietly "$manager" update; fi
}
unplug() { kill $server; wait $server 2>/dev/null; return 0; }

# build SOURCE NAME NUMBER [FIELD OTHER [NUMBER]]: as `pack`. The package writes "SOURCE NUMBER" to /opt/NAME.
build() { rm -rf "$2"; mkdir -p "$2/opt"; echo "$1 $3" >"$2/opt/$2"; pack "$@"; }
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

# This replaces the function of package-managers.sh, since Alpine's packages have the format 2, which `apk mkpkg` does not write.
# FIELD can only be Depends. The package is signed if $SIGNED is set.
pack_apk() {
    tar -C "$2" --format=pax --pax-option="APK-TOOLS.checksum.SHA1:=$(sha1sum <"$2/opt/$2" | cut -c-40)" -czf data.gz opt
    printf '%s\n' "pkgname = $2" "pkgver = $full" "arch = $(apk --print-arch)" 'size = 1' ${5:+"depend = $5${6:+=$exact}"} \
        "datahash = $(sha256sum <data.gz | cut -c-64)" >.PKGINFO
    apk_part .PKGINFO >control.gz
    file=/srv/$1/$2-$full.apk
    { [ -z "$SIGNED" ] || apk_signature control.gz; cat control.gz data.gz; } >"$file"
}
# apk_part FILE: prints a tarball without the two empty blocks at its end.
apk_part() { tar --format=ustar -b1 -c "$1" | head -c -1024 | gzip; }
apk_signature() { openssl dgst -sha1 -sign /case/key -out .SIGN.RSA.key.pub "$1" && apk_part .SIGN.RSA.key.pub; }
# alpine_index: moves the packages of /srv/main to the folder of their architecture, and signs an index of them.
alpine_index() {
    local folder; folder=/srv/main/$(apk --print-arch)
    mkdir -p "$folder"; mv /srv/main/*.apk "$folder"
    quietly apk index --allow-untrusted -o index.gz "$folder"/*.apk
    { apk_signature index.gz; cat index.gz; } >"$folder/APKINDEX.tar.gz"
}

# image: ./disk has apk or opkg with its configuration, and the programs that the manager needs.
image() {
    mkdir disk; quietly mount -t tmpfs -o mode=755 none disk
    busybox_system disk
    mkdir -p disk/{usr/bin,dev,proc,sys,run,opt}; mkdir -m 1777 disk/tmp
    { echo "/usr/bin/$manager"; echo /etc/os-release; ldd "/usr/bin/$manager" 2>/dev/null | grep -o '/[^ ]*'; } | xargs cp -L --parents -t disk
    case $manager in
        apk) mkdir -p disk/{lib/apk,var/cache/apk}; cp -r /etc/apk disk/etc/; cp -r /lib/apk/db disk/lib/apk/ ;;
        opkg) cp -r --parents /etc/opkg{,.conf} /usr/lib/opkg disk/; ln -s tmp disk/var ;;
    esac
}
