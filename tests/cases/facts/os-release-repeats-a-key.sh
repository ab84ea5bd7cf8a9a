# A firmware build has appended its own name and version to os-release.
# Right: the later lines win, as os-release(5) asks of readers.
. "$LIB/named-image.sh"
image card gw
printf '%s\n' ID=buildroot VERSION_ID=2024.02 ID=gateway VERSION_ID=3.1 >card/etc/os-release
found=$(ccm facts --root card host.info.platform; ccm facts --root card host.info.platformVersion)
[ "$(echo $found)" = '"gateway" "3.1"' ] || fail "found $found"
