# One device follows the backports of a package, and another does not. Their sources are a list of mirrors.
# Right: each alone gets its own version, and one pool for both is refused.
. "$LIB/debs-role.sh"
deb main editor 2; publish main
deb backports editor 4; publish backports
printf '%s\n' 'Suite: backports' "Date: $(date -Ru)" 'NotAutomatic: yes' 'ButAutomaticUpgrades: yes' SHA256: \
    " $(sha256sum </srv/backports/Packages | cut -c -64) $(wc -c </srv/backports/Packages) Packages" >/srv/backports/Release
echo copy:/srv/backports >/etc/apt/mirrors.txt
echo 'deb [trusted=yes] mirror+file:///etc/apt/mirrors.txt ./' >>/etc/apt/sources.list
fetches; has_pool 'Packages editor_2_all.deb'
rm /etc/apt/mirrors.txt

sed '/^Package: editor/,/^$/s/^Version: 1/Version: 3/' devices/first.status >devices/second.status
ends 1 site/debs/fetch.sh devices
grep -q "first.status would get another device's version of editor" out.txt || fail "$(cat out.txt)"
has_pool 'Packages editor_2_all.deb'
rm devices/first.status; ends 0 site/debs/fetch.sh devices; has_pool 'Packages editor_4_all.deb'
