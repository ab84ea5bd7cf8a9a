# On Yocto's read-only image, which has no update-rc.d, the user disables a service, enables it again, and enables a new one.
# Right: the first keeps its number, and the new one gets the usual links.
. "$LIB/init-scripts.sh"
yocto; rm /usr/sbin/update-rc.d; mkdir -p /etc/rc{0,1,6}.d; program /etc/init.d/meter <<<'exit 0'
links() { local found; found=$(cd /etc && echo rc?.d/*"$1"); [ "$found" = "$2" ] || fail "$1 has the links $found"; }
manifest <<<'- service: [networking: {enable: false}]'
applies; links networking rc5.d/K01networking; stable
manifest <<<'- service: [networking: {ensure: unmanaged, enable: true}, meter: {ensure: unmanaged, enable: true}]'
applies; links networking rc5.d/S01networking; stable
links meter "$(echo rc{0,1}.d/K20meter rc{2,3,4,5}.d/S20meter rc6.d/K20meter)"
