# The machine has /var/lib in RAM. On OpenWrt, /etc then keeps the state. With Yocto's read-only-rootfs, a boot loses the version of a bundle.
# Right: ccm warns of that loss, unless the versions are linked to a disk. Dated or numbered names get no warning.
. "$LIB/slips.sh"
mkdir -p site /data/bundles; manifest site/manifest.yaml <<<'- file: [/data/app.conf: {content: new}]'
quietly ccm bundle keygen -s site.key -p site.pub
ends 0 ccm bundle create site --key site.key -o site-2027-06.ccm --name site --counter 6; unwarned
ends 0 ccm bundle create site --key site.key -o pump-17.ccm --counter 1; unwarned
applies pump-17.ccm --key site.pub; unwarned
quietly mount -t tmpfs -o mode=755 none /var/lib
applies pump-17.ccm --key site.pub; unwarned
rm -r /etc/ccm-state; quietly mount --bind /etc /etc; quietly mount -o remount,bind,ro /etc
applies pump-17.ccm --key site.pub; warned 'the version of bundle pump-17 is recorded only in RAM'
allows '[version-in-ram]' site/manifest.yaml; quietly ccm bundle create site --key site.key -o kiosk.ccm
applies kiosk.ccm --key site.pub; unwarned
rm -r /var/lib/ccm/bundles; ln -s /data/bundles /var/lib/ccm/bundles
applies pump-17.ccm --key site.pub; unwarned; has_text /data/bundles/pump-17 1

# Without --name, each dated file would count its own versions.
applies site-2027-06.ccm --key site.pub
quietly ccm bundle create site --key site.key -o site-2027-01.ccm --name site --counter 1
refuses 1 'is older than version 6' site-2027-01.ccm --key site.pub
