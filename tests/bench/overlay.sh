#!/bin/sh
# overlay.sh FILES MEGABYTES: packs two releases of a root overlay, `a` and `b`, which differ in three files.
# FILES is the number of small files, or a folder with an overlay. MEGABYTES is the size of the programs, which are copies of $CCM.
# Each release becomes a tarball and a bundle, with and without `retire`.
set -eu
rm -rf site peer tmp site.key site.pub ./*.tgz ./*.ccm
mkdir -p site/overlay tmp
if [ -d "$1" ]; then
    cp -a "$1/." site/overlay
else
    for number in $(seq "$1"); do
        folder=site/overlay/usr/share/part$((number / 10))
        [ -d "$folder" ] || mkdir -p "$folder"
        seq -f "option$number = %g" $((number % 80 + 1)) >"$folder/$number.conf"
    done
    ln -s /run/resolv.conf site/overlay/resolv.conf
fi
for number in $(seq 2 2 "$2"); do
    head -c 2000000 "$CCM" >"site/overlay/usr/program$number"
done
"$CCM" bundle keygen -s site.key -p site.pub
pack() {
    tar czf "$1.tgz" site
    "$CCM" bundle create site -o "$1.ccm" --key site.key --counter 1
}
for release in a b; do
    printf 'ccm:\n  resources: [file: [%s: {ensure: directory, source: overlay, recurse: true}]]\n' "$PWD/root" >site/manifest.yaml
    pack $release
    echo '  retire: {site: bench}' >>site/manifest.yaml
    pack $release-retire
    find site/overlay -type f -name '*.conf' | sort | head -n 3 | while read -r file; do echo '# changed' >>"$file"; done
done
