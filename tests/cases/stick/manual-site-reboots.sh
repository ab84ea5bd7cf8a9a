# The site of docs/stick.md is applied as printed. Later its pool has a new kernel.
# Right: the device reboots only for that kernel.
. "$LIB/debs-role.sh"
sed -n '/^```yaml/,/^```$/{/^```/!p}' /checkout/docs/stick.md >site/manifest.yaml
printf '%s\n' '#!/bin/sh' 'touch /case/rebooted' | install /dev/stdin /usr/local/bin/reboot
rm -rf /lib/modules
deb main nginx-light 1; deb main mosquitto 1; publish main
fetches nginx-light mosquitto; works site
installed mosquitto && [ ! -e rebooted ] || fail "the first run is wrong: $(cat out.txt)"

mkdir -p editor/usr/lib/modules/99.0/kernel; deb main editor 2; publish main
fetches nginx-light mosquitto; ends 8 ccm apply site
[ -e rebooted ] || fail "no reboot"
