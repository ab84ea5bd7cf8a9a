#!/usr/bin/env bash
# record.sh CCM: records what a released binary stores and prints, in a folder named by its version.
# Needs root, busybox, nats-server, openssl and strace. Run it once for each release.
set -eu
here=$(dirname "$(realpath "$0")")
ccm=$(realpath "$1")
version=$("$ccm" --version | grep -oE '[0-9]+\.[0-9]+\.[0-9]+')
to=$here/$version
mkdir "$to" "$to/machine"
root=$(mktemp -d)
chmod 755 "$root"
trap 'rm -rf "$root"' EXIT

bash "$here/names.sh" "$ccm" >"$to/names.txt"
bash "$here/machine.sh" "$root" "$ccm" '. /compat/store.sh'
cp -R "$root"/{etc,srv,var} "$to/machine"
bash "$here/machine.sh" "$root" "$ccm" '. /compat/print.sh'
cp -R "$root/printed" "$to"
# Git has no empty directories.
find "$to" -type d -empty -delete
chmod -R a+rX "$to"
