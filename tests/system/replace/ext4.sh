#!/bin/sh
# ext4.sh DISK: applies the site of the disk at /srv. That disk also gets /var, with ccm's state.
mkdir -p /run/site
cp -a /srv/site.yaml /srv/new /run/site
case $1 in
    *overlay) mount -n -t overlay -o lowerdir=/srv/lower,upperdir=/srv/upper,workdir=/srv/work overlay /var ;;
    *) mount -n --bind /srv/upper /var ;;
esac
[ "$1" != hidden-overlay ] || mount -n -t tmpfs none /srv
ccm apply --no-report --no-read-env /run/site/site.yaml
rm -r /run/site
