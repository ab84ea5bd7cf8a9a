# The example is applied to a system with systemd and udev, and to one with neither udev nor mdev.
# Right: systemd accepts the units. The other system gets an error, as does a device without ccm, or with a secret key as its key.
need systemctl
cp -r /checkout/examples/stick .
quietly ccm bundle keygen -s site.key -p stick/site.pub
install /bin/true /lib/systemd/systemd-udevd
program=$(command -v ccm); cp "$program" /case/ccm-copy
sed -i 's/$/\r/' stick/*
mv stick/site.pub .; cp site.key stick/site.pub; install "$program" /usr/sbin/ccm
refuses 4 'not a public key' stick; mv site.pub stick
works stick; stable stick
quietly cmp /usr/local/sbin/ccm-stick /checkout/examples/stick/ccm-stick
quietly systemd-analyze verify --man=no ccm-stick.service ccm-stick@sda1.service
! grep ccm-stick setup.txt || fail "systemd finds mistakes"
quietly systemctl --root / is-enabled ccm-stick.service

rm -f /lib/systemd/systemd-udevd /etc/inittab
refuses 4 'this needs systemd with udev, BusyBox with mdev, or OpenWrt' stick
[ ! -e /etc/inittab ] || fail "the system gets an inittab"
rm -f {/usr/local,/usr}/{bin,sbin}/ccm
ends 4 ./ccm-copy apply stick; grep -q 'the device has no ccm' out.txt || fail "$(cat out.txt)"
