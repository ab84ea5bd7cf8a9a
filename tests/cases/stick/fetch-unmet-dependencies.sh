# A device has a package without its dependency, and its status is in `devices`.
# Right: the pool gets that dependency, and the advice of fetch.sh mends the device.
. "$LIB/debs-role.sh"
deb main library 1; deb main viewer 1 'Depends: library'; deb main app 1; publish main
quietly dpkg -i --force-depends /srv/main/viewer_1_all.deb
cp /var/lib/dpkg/status devices/second.status
fetches app; has_pool 'Packages app_1_all.deb library_1_all.deb'
advice=$(sed -n 's/.*second.status has unmet dependencies.*`\(.*\)`.*/\1/p' out.txt)
[ -n "$advice" ] && ! grep first.status out.txt || fail "fetch.sh says: $(cat out.txt)"
printf '%s\n' '- apply: [debs: {}]' "- exec: [$advice: {}]" '- package: [app]' | manifest site/manifest.yaml
rm -r /srv/main; applies site
installed library 1 && installed app 1 || fail "the device has: $(dpkg-query -W)"
