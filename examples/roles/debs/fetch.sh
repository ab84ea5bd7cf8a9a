#!/bin/sh
# fetch.sh DEVICES [PACKAGE...]
# Downloads packages, their dependencies and all upgrades for devices without a network, into pool/ beside this script.
# It needs apt and dpkg-dev, but not root, and the devices may have another processor. The folder DEVICES has:
#
#   apt/          a copy of their /etc/apt
#   keyrings/     a copy of their /usr/share/keyrings, if a source names a key there that this machine lacks
#   NAME.status   a copy of /var/lib/dpkg/status, for each kind of device. Keep the oldest, so that a device may skip an update
set -eu
fail() { printf 'fetch.sh: %s\n' "$*" >&2; exit 1; }

[ $# != 0 ] || fail "usage: fetch.sh DEVICES [PACKAGE...]"
devices=$1 role=$(dirname "$(realpath "$0")")
shift
[ -d "$devices/apt" ] || fail "$devices/apt is missing: copy the /etc/apt of a device there"
command -v dpkg-scanpackages >/dev/null || fail "dpkg-scanpackages is missing: install dpkg-dev"

# Copies the sources of the devices, and points their `signed-by` to copies of their keys.
copy_sources() {
    cp -R "$devices/apt" "$work/etc"
    for keys in /usr/share/keyrings "$devices/keyrings"; do
        [ ! -d "$keys" ] || cp -R --remove-destination "$keys/." "$work/keyrings"
    done
    chmod -R u+w "$work"
    # With `file:`, apt would leave a package where it is.
    find "$work/etc" -type f \( -name '*.list' -o -name '*.sources' \) -exec sed -E -i -e 's/\r$//' \
        -e "s#([=:,[:space:]])/etc/apt/#\\1$work/etc/#g" \
        -e "s#([=:,[:space:]])/usr/share/keyrings/#\\1$work/keyrings/#g" \
        -e 's#([]:[:space:]])file:#\1copy:#g' {} +
}

# Prints the configuration of apt for the status in the work folder. Neither machine's hooks in apt.conf.d may run.
configuration() {
    cat <<END
Dir::Etc "$work/etc"; Dir::Etc::parts "/dev/null"; Dir::Etc::main "/dev/null";
Dir::State "$work"; Dir::State::status "$work/status"; Dir::Cache "$work"; Dir::Cache::archives "pool";
Dir::Cache::pkgcache ""; Dir::Cache::srcpkgcache ""; Acquire::Languages "none"; APT::Get::List-Cleanup "false";
APT::Install-Recommends "false"; APT::Sandbox::User "$(id -un)"; Debug::NoLocking "true";
APT::Architecture "$architecture";
APT::Architectures { $(sed -n '/^Architecture: all$/d; s/^Architecture: \(.*\)/"\1";/p' "$work/status" | sort -u) };
END
    # Of all settings, only this machine's proxy and the devices' release count.
    env -u APT_CONFIG apt-config dump | grep -i '^Acquire::[a-z]*::Proxy' || :
    echo "Dir::Etc \"$work/etc\";" >"$work/devices.conf"
    APT_CONFIG=$work/devices.conf apt-config dump APT::Default-Release
}

# download STATUS PACKAGE...
download() {
    [ -f "$1" ] || fail "$devices has no NAME.status: copy the /var/lib/dpkg/status of a device there"
    tr -d '\r' <"$1" >"$work/status"
    architecture=$(sed -n '/^Package: dpkg$/,/^$/s/^Architecture: //p' "$work/status")
    [ -n "$architecture" ] || fail "$1 is not the status of a system: it lacks the package dpkg"
    configuration >"$work/apt.conf"
    shift
    APT_CONFIG=$work/apt.conf apt-get -qq --error-on=any update
    APT_CONFIG=$work/apt.conf apt-get -qq --download-only dist-upgrade -- "$@"
}

# The old pool stays until the new one is whole, and on the same disk.
replace_pool() {
    rm -rf "$role/pool.new" "$role/pool.old"
    mv "$work/pool" "$role/pool.new"
    trap '' HUP INT TERM
    [ ! -e "$role/pool" ] || mv "$role/pool" "$role/pool.old"
    mv "$role/pool.new" "$role/pool"
    rm -rf "$role/pool.old"
}

work=$(mktemp -d)
trap 'rm -rf "$work" "$role/pool.new"' EXIT
trap 'exit 1' HUP INT TERM
mkdir -p "$work/keyrings" "$work/lists/partial" "$work/pool/partial"

copy_sources
for status in "$devices"/*.status; do download "$status" "$@"; done

rmdir "$work/pool/partial"
(cd "$work/pool" && dpkg-scanpackages --multiversion . >Packages)
replace_pool
