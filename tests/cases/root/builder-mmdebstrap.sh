# mmdebstrap builds a tarball from a local source, with the hook of the manual.
# Right: the tarball has the site, and the build machine keeps its name, kernel parameters and firewall.
# Tier: system
. "$LIB/apt.sh"
. "$LIB/builders.sh"
need mmdebstrap dpkg-scanpackages
small_system base dpkg dpkg-deb dpkg-split dpkg-query tar env ldconfig start-stop-daemon
deb main base 1; publish main; with_name
eval "hook=$(line_of mmdebstrap)"
ends 0 mmdebstrap --mode=root --variant=custom --include=base "${hook:?}" '' image.tar 'deb [trusted=yes] copy:/srv/main ./'
mkdir image; quietly tar xf image.tar -C image
is_prepared image; has_text image/etc/hostname pump7
