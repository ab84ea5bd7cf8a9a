#!/bin/sh
# prepare.sh DISK: makes `tree`, the files of a disk before the run. The run must turn `upper/www`, over `lower/www`, into `new/www`.
rm -rf tree image
mkdir -p tree/lower/www tree/upper/www/copy/deep tree/upper/lib tree/new/www/copy/deep tree/work
cd tree
file() { seq 2000 >"upper/www/$1"; seq 3000 >"new/www/$1"; }
link() { ln -s old "upper/www/$1"; ln -s new "new/www/$1"; }

www=/var/www
case $1 in fat*) www=/boot/upper/www ;; esac
# On FAT, a temporary name gets the first free entry. The guest removes these files, so that entry is in an earlier block than the replaced one.
gap() { for number in $(seq 70); do touch "upper/www/gap-$1-$number"; done; }
gap before
file single
gap after
file copy/file
cat >site.yaml <<END
ccm:
  resources:
    - file: {name: $www/single, ensure: present, source: new/www/single}
    - file: {name: $www/copy, ensure: directory, source: new/www/copy, recurse: true}
END

case $1 in
    fat*)
        file unpacked
        tar czf new.tgz -C new/www unpacked
        echo "    - archive: {name: /tmp/new.tgz, ensure: present, url: /boot/new.tgz, extract_parent: $www}" >>site.yaml
        ;;
    *)
        for number in $(seq 12); do link "copy/$number"; link "copy/deep/$number"; done
        link current
        echo "    - link: {name: $www/current, target: new}" >>site.yaml
        ;;
esac
case $1 in
    *overlay)
        mkdir lower/www/copy
        mv upper/www/copy/[1-4] lower/www/copy
        ;;
esac
