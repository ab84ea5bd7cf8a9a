# Lets one case run with each package manager.
. "$LIB/apt.sh"
. "$LIB/dnf.sh"

# with MANAGER...: runs the function `check` for each, with that real manager, nothing installed and one source, /srv/main.
# Debian 12 has neither apk (2 or 3) nor the opkg of OpenWrt: without them on PATH, the others run and the case counts as skipped.
with() {
    for manager; do
        case $manager in apk | opkg) command -v $manager >/dev/null || { missing=$manager; continue; } ;; esac
        rm -rf /srv/* /var/lib/ccm; mkdir "/case/$manager"
        (cd "/case/$manager" && "start_$manager" && check) || { code=$?; [ $code = 77 ] || echo "($manager)"; exit $code; }
    done
    need $missing
}
start_apt() { empty_apt; }
start_dnf() { empty_dnf; }
start_apk() {
    cp -n "$(command -v apk)" /usr/bin/; PATH=/usr/bin:$PATH
    mkdir -p /etc/apk/{keys,repositories.d} /var/cache/apk
    quietly openssl genrsa -out /case/key 2048; quietly openssl rsa -in /case/key -pubout -out /etc/apk/keys/key.pub
    quietly apk add --initdb
    [[ $(apk --version) != 'apk-tools 2'* ]] || APK_FORMAT=2
    source_line main >/etc/apk/repositories
}
start_opkg() {
    cp -n "$(command -v opkg)" /usr/bin/; PATH=/usr/bin:$PATH
    mkdir -p /etc/opkg /usr/lib/opkg /run/lock; touch /usr/lib/opkg/status
    printf '%s\n' 'dest root /' 'lists_dir ext /var/opkg-lists' >/etc/opkg.conf
    source_line main >/etc/opkg/distfeeds.conf
}

# source_line SOURCE, source_file SOURCE: what tells the manager about /srv/SOURCE, and where.
source_line() {
    case $manager in
        apt) echo "deb [trusted=yes] copy:/srv/$1 ./" ;;
        dnf) echo "[$1]\nname=$1\nbaseurl=file:///srv/$1\ngpgcheck=0" ;;
        apk) if [ "$APK_FORMAT" = 2 ]; then echo "/srv/$1"; else echo "/srv/$1/packages.adb"; fi ;;
        opkg) echo "src $1 file:///srv/$1" ;;
    esac
}
source_file() {
    case $manager in
        apt) echo "/etc/apt/sources.list.d/$1.list" ;;
        dnf) echo "/etc/yum.repos.d/$1.repo" ;;
        apk) echo "/etc/apk/repositories.d/$1.list" ;;
        opkg) echo "/etc/opkg/$1.conf" ;;
    esac
}

# version NUMBER: the full version of the packages that `pack` makes.
version() { case $manager in apk) echo "$1-r1" ;; *) echo "$1-1" ;; esac; }
# pack SOURCE NAME NUMBER [FIELD OTHER [NUMBER]]: adds a package to /srv/SOURCE, and sets $file.
# FIELD is Depends, Recommends, Provides or Conflicts. $SCRIPT runs after its installation.
pack() {
    local full exact; full=$(version "$3") exact=${6:+$(version "$6")}
    mkdir -p "/srv/$1"
    "pack_$manager" "$@"
}
pack_apt() {
    [ -z "$SCRIPT" ] || printf '#!/bin/sh\n%s\n' "$SCRIPT" | install -D /dev/stdin "$2/DEBIAN/postinst"
    deb "$1" "$2" "$full" ${4:+"$4: $5${6:+ (= $exact)}"}
    file=/srv/$1/$2_${full}_all.deb
}
pack_dnf() {
    rpm_of "$2" "$3" ${4:+"${4/Depends/Requires}: $5${6:+ = $exact}"}
    file=/srv/$1/$2-$full.noarch.rpm; mv /srv/main/noarch/* "$file"
}
# Alpine's packages have the format 2, and OpenWrt's the format 3. apk 2 only knows the first, and APK_FORMAT=2 chooses it for apk 3.
pack_apk() {
    local field=${4/Conflicts/Depends} other=$5${6:+=$exact}
    [ "$4" != Conflicts ] || other=!$other
    printf '#!/bin/sh\n%s\n' "$SCRIPT" >script; mkdir -p "$2/opt"; grep -qsx "$1 $3" "$2/opt/$2" || echo "$3" >"$2/opt/$2"
    file=/srv/$1/$2-$full.apk
    [ "$APK_FORMAT" != 2 ] || { alpine_package "$2" ${4:+"$(sed 's/depends/depend/' <<<"${field,}") = $other"} >"$file"; return; }
    quietly apk mkpkg -I "name:$2" -I "version:$full" -I arch:noarch -I provider-priority:1 ${4:+-I "${field,}:$other"} \
        -s post-install:script -s post-upgrade:script -F "$2" -o "$file"
}
# alpine_package NAME [FIELD]: prints a package of the format 2. It is signed if $SIGNED is set.
alpine_package() {
    tar -C "$1" --format=pax --pax-option="APK-TOOLS.checksum.SHA1:=$(sha1sum <"$1/opt/$1" | cut -c-40)" -czf data.gz opt
    printf '%s\n' "pkgname = $1" "pkgver = $full" "arch = $(apk --print-arch)" 'size = 1' 'provider_priority = 1' "${@:2}" \
        "datahash = $(sha256sum <data.gz | cut -c-64)" >.PKGINFO
    cp script .post-install; cp script .post-upgrade
    apk_part .PKGINFO ${SCRIPT:+.post-install .post-upgrade} >control.gz
    [ -z "$SIGNED" ] || apk_signature control.gz
    cat control.gz data.gz
}
# apk_part FILE...: prints a tarball without the two empty blocks at its end.
apk_part() { tar --format=ustar -b1 -c "$@" | head -c -1024 | gzip; }
apk_signature() { openssl dgst -sha1 -sign /case/key -out .SIGN.RSA.key.pub "$1" && apk_part .SIGN.RSA.key.pub; }
# alpine_index SOURCE: signs an index of the format 2. apk looks for it in the folder of its architecture.
alpine_index() {
    ln -sfn . "/srv/$1/$(apk --print-arch)"
    quietly apk index --allow-untrusted --description "$1" -o index.gz "/srv/$1"/*.apk
    { apk_signature index.gz; cat index.gz; } >"/srv/$1/APKINDEX.tar.gz"
}
pack_opkg() {
    printf '%s\n' "Package: $2" "Version: $full" 'Architecture: all' ${4:+"$4: $5${6:+ (= $exact)}"} >control
    printf '#!/bin/sh\n%s\n' "$SCRIPT" >postinst; chmod +x postinst; mkdir -p "$2"; echo 2.0 >debian-binary
    tar czf control.tar.gz ./control ./postinst; tar czf data.tar.gz -C "$2" .
    file=/srv/$1/$2_${full}_all.ipk
    tar czf "$file" ./debian-binary ./data.tar.gz ./control.tar.gz
    { cat control; printf '%s\n' "Filename: ${file##*/}" "Size: $(stat -c %s "$file")" "SHA256sum: $(sha256sum <"$file" | cut -c-64)" ''; } >"$file.entry"
}
# index SOURCE: writes its index.
index() {
    case $manager in
        apt) publish "$1" ;;
        dnf) quietly createrepo_c "/srv/$1" ;;
        apk)
            [ "$APK_FORMAT" != 2 ] || { alpine_index "$1"; return; }
            quietly apk mkndx --allow-untrusted --sign-key /case/key -o "/srv/$1/packages.adb" "/srv/$1"/*.apk
            ;;
        opkg) cat "/srv/$1"/*.entry >"/srv/$1/Packages" ;;
    esac
}
# add NAME...: installs without ccm.
add() {
    case $manager in
        apt) quietly apt-get update; quietly apt-get -y install "$@" ;;
        dnf) quietly dnf -y install "$@" ;;
        apk) quietly apk add "$@" ;;
        opkg) quietly opkg update; quietly opkg install "$@" ;;
    esac
}
# has NAME [NUMBER]: the manager says that the package is installed.
has() {
    case $manager in
        apt) installed "$1" ${2:+"$2-1"} ;;
        dnf) rpm --quiet -q "$1${2:+-$2}" ;;
        apk) apk info -v 2>/dev/null | grep -q "^$1-${2:-[0-9]}" ;;
        opkg) opkg list-installed | grep -q "^$1 - $2" ;;
    esac
}

# packages 'NAME: {PROPERTIES}'...: prints resources. `wants` writes a manifest of them.
packages() { echo '- package:'; printf '    - %s\n' "defaults: {provider: $manager}" "$@"; }
wants() { packages "$@" | manifest; }
says() { grep -qE "$1" out.txt || fail "the output lacks '$1': $(grep '#' out.txt)"; }
# refused PATTERN [ARGUMENTS]: the run fails with that error.
refused() { ends 4 ccm apply m.yaml "${@:2}"; says "$1"; }
changes() { grep -oE '[a-z]+#[^ ]+ (changed|refreshed)' out.txt; }
# converges: the dry run names the resources that the run then changes, and the next run is stable.
converges() {
    applies m.yaml --noop; local foreseen; foreseen=$(changes)
    applies; [ -n "$foreseen" ] && [ "$foreseen" = "$(changes)" ] || fail "the dry run says '$foreseen', the run '$(changes)'"
    mv out.txt first.txt; stable; mv first.txt out.txt
}
