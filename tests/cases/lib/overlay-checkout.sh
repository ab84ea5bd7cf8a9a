# The roads of overlay.sh, for a site that the case itself creates, under any umask.
. "$LIB/overlay.sh"
rm -r site

# copy_to PATH [PROPERTIES]: the site copies its folder `overlay` there.
copy_to() { mkdir -p site/overlay; manifest site/manifest.yaml <<<"- file: [$1: {ensure: directory, source: overlay, recurse: true${2:+, $2}}]"; }
# put PATH [LINE]: the overlay has that file.
put() { mkdir -p "site/overlay/$(dirname "$1")"; echo "${2:-text}" >"site/overlay/$1"; }
