# The real apt with the packages of this machine, and a mirror that logs its requests.
. "$LIB/web.sh"

# mirror: apt's only source is /srv/debs, and `offer NAME VERSION [FIELD]` puts a package there.
mirror() {
    need dpkg-scanpackages; serve; mkdir /srv/debs
    rm -rf /etc/apt/sources.list* /var/lib/apt/lists/*; echo "deb [trusted=yes] $WEB/debs ./" >/etc/apt/sources.list
}
offer() {
    mkdir -p "build/$1/DEBIAN"
    printf '%s\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: none' 'Description: none' "${@:3}" >"build/$1/DEBIAN/control"
    dpkg-deb -b "build/$1" "/srv/debs/$1.deb" >/dev/null; (cd /srv/debs && dpkg-scanpackages . >Packages 2>/dev/null)
    touch -d "$((++offers)) minutes" /srv/debs/Packages
}
by_hand() { { apt-get update && apt-get -y install "$@"; } >/dev/null 2>&1 || fail "setup: apt-get install $*"; }
# date_lists WHEN: the lists were fetched then, and the sources are older.
date_lists() { find /etc/apt -exec touch -cd '-900 days' /var/lib/dpkg/arch {} +; find /var/lib/apt /var/cache/apt -exec touch -d "$1" {} +; }
version_of() { dpkg-query -W -f '${db:Status-Status} ${Version}' "$1" 2>/dev/null | sed -n 's/^installed //p'; }
