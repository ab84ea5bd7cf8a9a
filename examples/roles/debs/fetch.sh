#!/bin/sh
# fetch.sh DEVICES [PACKAGE...]
# Downloads packages, their dependencies and all upgrades for devices without a network, into pool/ beside this script.
# It needs apt and dpkg-dev, but not root, and the devices may have another processor. The folder DEVICES has:
#
#   apt/          a copy of their /etc/apt
#   keyrings/     a copy of their /usr/share/keyrings, and of any other key outside /etc/apt that this machine lacks
#   NAME.status   a copy of /var/lib/dpkg/status, for each kind of device. Keep the oldest, so that a device may skip an update
set -eu
fail() { printf 'fetch.sh: %s\n' "$*" >&2; exit 1; }

[ $# != 0 ] || fail "usage: fetch.sh DEVICES [PACKAGE...]"
devices=$1 role=$(dirname "$(realpath "$0")")
shift
[ -d "$devices/apt" ] || fail "$devices/apt is missing: copy the /etc/apt of a device there"
command -v dpkg-scanpackages >/dev/null || fail "dpkg-scanpackages is missing: install dpkg-dev"

# The links of the devices must lead to the copies, and not to this machine's files.
mend_links() {
    find "$work/etc" -type l | while IFS= read -r link; do
        target=$(readlink "$link")
        case $target in
            /etc/apt/*) ln -sfn "$work/etc/${target#/etc/apt/}" "$link" ;;
            *) [ ! -f "$work/keyrings/${target##*/}" ] || ln -sfn "$work/keyrings/${target##*/}" "$link" ;;
        esac
    done
    # apt would skip such a file without a word.
    for file in "$work"/etc/sources.list* "$work"/etc/sources.list.d/* "$work"/etc/preferences* "$work"/etc/preferences.d/*; do
        [ ! -L "$file" ] || realpath -qe "$file" | grep -qF "$work/" ||
            fail "$devices/apt/${file#"$work"/etc/} is a link out of that folder: replace it by the file"
    done
}

# edit_sources OPTION...: runs sed on all sources.
edit_sources() { find "$work/etc" -type f \( -name '*.list' -o -name '*.sources' \) -exec sed -E -i "$@" {} +; }

# Copies the sources and keys of the devices, and points the former to the latter.
copy_sources() {
    cp -R "$devices/apt/." "$work/etc"
    [ ! -d "$devices/keyrings" ] || cp -R "$devices/keyrings/." "$work/keyrings"
    chmod -R u+w "$work"
    mend_links
    for key in "$work"/keyrings/*; do
        [ ! -f "$key" ] || edit_sources "\\#/etc/apt/#! s#([=,[:space:]])/[^],[:space:]]*/${key##*/}#\\1$key#g"
    done
    # With `file:`, apt would leave a package where it is.
    edit_sources -e 's/\r$//' -e '/^deb[[:space:]].*cdrom:/d' -e 's#([]:[:space:]])file:#\1copy:#g' \
        -e "s#([=:,[:space:]](//)?)/etc/apt/#\\1$work/etc/#g"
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

# Makes apt see the device of `status`.
use_status() {
    [ -f "$status" ] || fail "$devices has no NAME.status: copy the /var/lib/dpkg/status of a device there"
    tr -d '\r' <"$status" >"$work/status"
    architecture=$(sed -n '/^Package: dpkg$/,/^$/s/^Architecture: //p' "$work/status")
    [ -n "$architecture" ] || fail "$status is not the status of a system: it lacks the package dpkg"
    configuration >"$work/apt.conf"
}

apt_get() {
    APT_CONFIG=$work/apt.conf apt-get -qq "$@" || { echo "fetch.sh: apt has failed for $status" >&2; exit 100; }
}

# Downloads what the device needs, and notes apt's plan.
download() {
    apt_get --error-on=any update
    [ -n "$(apt_get indextargets)" ] || fail "$devices/apt has no source for $architecture"
    (apt_get check) >/dev/null 2>&1 ||
        echo "fetch.sh: $status has unmet dependencies: let the site run \`apt-get -y --fix-broken install\` after the role" >&2
    apt_get --fix-broken --download-only dist-upgrade -- "$@"
    apt_get --fix-broken --simulate dist-upgrade -- "$@" >"$work/plans/${status##*/}"
}

# A device takes the newest version in the pool. That must not be one that only another device follows, such as a backport.
check_pool() {
    echo "deb [trusted=yes] file:$work/pool ./" >"$work/pool.list"
    echo "Dir::Etc::sourcelist \"$work/pool.list\"; Dir::Etc::sourceparts \"/dev/null\"; APT::Default-Release \"\";" >>"$work/apt.conf"
    apt_get update
    apt_get --fix-broken --simulate dist-upgrade -- "$@" >"$work/plan"
    # A line is `Inst NAME [OLD] (NEW ...`, without OLD for a new package.
    strays=$(awk '$1 != "Inst" { next }
        { is_upgrade = $3 ~ /^\[/; version = is_upgrade ? $4 : $3 }
        FILENAME == ARGV[1] { planned[$2] = version; next }
        (is_upgrade || $2 in planned) && planned[$2] != version { printf " %s", $2 }' "$work/plans/${status##*/}" "$work/plan")
    [ -z "$strays" ] || fail "$status would get another device's version of$strays: give these devices separate sites"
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

work=$(realpath "$(mktemp -d)")
trap 'rm -rf "$work" "$role/pool.new"' EXIT
trap 'exit 1' HUP INT TERM
mkdir -p "$work/keyrings" "$work/plans" "$work/lists/partial" "$work/pool/partial"

copy_sources
for status in "$devices"/*.status; do use_status; download "$@"; done

rmdir "$work/pool/partial"
(cd "$work/pool" && dpkg-scanpackages --multiversion . >Packages)
for status in "$devices"/*.status; do use_status; check_pool "$@"; done
replace_pool
