# The site of examples/first-boot in /etc/ccm/site.yaml, with the real apt. `reboot` does nothing.
. "$LIB/dated-sources.sh"
mkdir -p /etc/ccm; sed -n '/ ccm:/,/motd/s/^      //p' /checkout/examples/first-boot/user-data >/etc/ccm/site.yaml
rm -f /{usr/,}{s,}bin/reboot; install /bin/true /sbin/reboot
echo Blank >/etc/motd
