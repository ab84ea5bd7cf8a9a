# buildah builds an image with each line of the manual: in a Containerfile, and from outside.
# Right: the image has the site, and the build machine keeps its name, kernel parameters and firewall. A name that RUN would lose is refused.
# Tier: system
. "$LIB/builders.sh"
need buildah
export BUILDAH_ISOLATION=chroot
printf '[storage]\ndriver = "vfs"\nrunroot = "/run/images"\ngraphroot = "/srv/images"\n' >/etc/containers/storage.conf
small_system base; echo old >base/etc/hostname
printf 'FROM scratch\nCOPY base /\nCOPY site /site\n%s\n' "$(line_of 'a Containerfile')" >Containerfile
files_of() { buildah mount "$(buildah from --pull-never "$1")"; }
ends 0 buildah build -t inside .
is_prepared "$(files_of inside)"

with_name; ends 4 buildah build .
grep -q '/etc/hostname: the builder has mounted' out.txt || fail "another error: $(cat out.txt)"

container=$(buildah from scratch); quietly buildah copy "$container" base /
ends 0 eval "$(line_of buildah)"
quietly buildah commit "$container" outside
image=$(files_of outside); is_prepared "$image"; has_text "$image/etc/hostname" pump7
