# A board with a read-only root downloads files, with and without --remount.
# Right: neither an unchanged file nor a refused one is downloaded in every run.
. "$LIB/downloads.sh"
. "$LIB/traffic.sh"
mount -t tmpfs none /case && cd /case && mkdir www || exit
mount -o remount,bind,ro / || { echo "needs a root that can be remounted"; exit 77; }
web; noise www/app 200000
manifest <<<"- file: [/run/app: {ensure: present, source: '$WEB/app'}]"
downloads 1 www/app applies; downloads 0 www/app stable
has_modes 600 /run/ccm-downloads
wants /dev/null; sed -i s/srv/run/ m.yaml
for count in 1 1 0; do downloads $count www/app refuses 4 checksum; done

noise www/app 200001; wants /bin/sh
for count in 1 1 0; do downloads $count www/app refuses 4 checksum --remount / m.yaml; done
manifest <<<"- file: [/srv/app: {ensure: present, source: '$WEB/app'}]"
downloads 1 www/app applies --remount / m.yaml
# The entity tag changes without the content.
touch www/app
for count in 1 0; do downloads $count www/app stable --remount / m.yaml; done
[ ! -w /etc ] || fail "the root stays writable"
