# The overlay has a setuid program. A local run copies it so, if the copy has the same owner and group.
# Right: the other roads refuse such a copy, and name the file. The advised resource works, and so does a copy with `mode`.
. "$LIB/overlay.sh"
refused() { road=$1; ends "$2" send "$1"; says 'overlay/ping is setuid.*resource of its own'; [ ! -e /out/ping ] || fail "$road: installed"; }
install -m 4755 /dev/null site/overlay/ping
refused tarball 4; refused bundle 1; refused ssh 4
# A local run does not judge the folders above the working directory.
mkdir -m 775 shared; mkdir shared/own; cp -a site site.key shared/own; cp site/manifest.yaml shared/own/site/lone.yaml
(cd shared/own && TOP=site/lone.yaml && refused bundle 1 && refused ssh 4) || exit
sed -i 's/recurse: true/&, owner: nobody, group: nogroup/' site/manifest.yaml; install -m 2755 -o nobody -g nogroup /dev/null site/overlay/ping
for road in tarball bundle ssh; do refused $road 4; done

sed -i 's/recurse: true/&, mode: "0644"/' site/manifest.yaml
install -m 4755 /dev/null site/own; also 'file: [/srv/own: {source: own, mode: "4755"}]'
for road in tarball bundle ssh; do rm -rf /out /srv/own; arrives $road; has_modes '755 4755' /out/ping /srv/own; done
