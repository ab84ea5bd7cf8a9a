# The real apk, with signed repositories on a web server.
. "$LIB/alpine.sh"
. "$LIB/web.sh"

# real_apk: apk 2.14 or 3 from PATH, with nothing installed. /srv is served at $WEB.
real_apk() {
    need apk openssl; as_alpine; mkdir -p /etc/apk/keys /var/cache/apk
    { openssl genrsa -out key 2048 && openssl rsa -in key -pubout -out /etc/apk/keys/key.pub && apk add --initdb; } >/dev/null 2>&1 || fail "setup: apk"
    serve
}
part() { tar --format=ustar -b1 -c "$@" | head -c -1024 | gzip; }
signed() { openssl dgst -sha1 -sign key -out .SIGN.RSA.key.pub "$1" && part .SIGN.RSA.key.pub && cat "$@"; }
# offer REPOSITORY NAME VERSION: the repository has this package in no other version. It writes its version to /opt/NAME.
offer() {
    local arch folder; arch=$(apk --print-arch); folder=/srv/$1/$arch
    rm -rf opt "$folder/$2"-*.apk; mkdir -p opt "$folder"; echo "$3" >"opt/$2"
    tar --format=pax --pax-option="APK-TOOLS.checksum.SHA1:=$(sha1sum <"opt/$2" | cut -c-40)" -czf data.gz opt
    printf '%s\n' "pkgname = $2" "pkgver = $3" "arch = $arch" 'size = 1' "datahash = $(sha256sum <data.gz | cut -c-64)" >.PKGINFO
    part .PKGINFO >control.gz; signed control.gz data.gz >"$folder/$2-$3.apk"
    apk index -q --description "$1" -o index.gz "$folder"/*.apk >/dev/null 2>&1 || fail "setup: no index"
    signed index.gz >"$folder/APKINDEX.tar.gz"
    # Each index must look newer than the copy that apk has.
    touch -d "$((++offers)) minutes" "$folder/APKINDEX.tar.gz"
}
has_version() { [ "$(cat "/opt/$1" 2>/dev/null)" = "$2" ] || fail "$1 is '$(cat "/opt/$1" 2>/dev/null)', not $2"; }
by_hand() { apk -q "$@" >/dev/null 2>&1 || fail "setup: apk $*"; }
with_cache() { mkdir -p /media/card/cache; ln -s /media/card/cache /etc/apk/cache; }
