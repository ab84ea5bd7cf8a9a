# The example is applied to a system with systemd and udev, and to one with neither udev nor mdev.
# Right: systemd accepts the units, and the other system gets an error.
need systemctl
cp -r /checkout/examples/stick .
quietly ccm bundle keygen -s site.key -p stick/site.pub
install /bin/true /lib/systemd/systemd-udevd
works stick; stable stick
quietly systemd-analyze verify --man=no ccm-stick.service ccm-stick@sda1.service
! grep ccm-stick setup.txt || fail "systemd finds mistakes"
quietly systemctl --root / is-enabled ccm-stick.service

rm -f /lib/systemd/systemd-udevd /etc/inittab
refuses 4 'this needs systemd with udev, BusyBox with mdev, or OpenWrt' stick
[ ! -e /etc/inittab ] || fail "the system gets an inittab"
