# The real apt, with sources over HTTP whose Release files have a date.
. "$LIB/apt.sh"
need busybox

# sources NAME...: apt has fresh lists of only these sources, and version 1 of `app` is installed.
sources() {
    local name
    empty_apt
    for name; do release "$name" 1 '-2 days'; done
    printf 'deb [trusted=yes] http://127.0.0.1:8080/%s ./\n' "$@" >/etc/apt/sources.list
    touch -d '-9 days' /etc/apt/sources.list{,.d}
    quietly busybox httpd -p 127.0.0.1:8080 -h /srv
    quietly apt-get update; quietly apt-get install -y app
}
# release SOURCE VERSION DATE: the source publishes this version of `app`.
release() {
    local index=/srv/$1/Packages
    deb "$1" app "$2"; publish "$1"
    printf 'Date: %s\nSHA256:\n %.64s %s Packages\n' "$(date -Ru -d "$3")" "$(sha256sum <"$index")" "$(wc -c <"$index")" >"/srv/$1/Release"
    touch -d "$3" "/srv/$1"/*
}
# old_lists: the lists were fetched two days ago.
old_lists() { find /var/lib/apt /var/cache/apt -exec touch -d '-2 days' {} +; }
has_version() { installed app "$1" || fail "version $1 of app is not installed"; }
