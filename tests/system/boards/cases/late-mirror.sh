# cloud-init gets the user data of examples/first-boot. The mirror comes after the third run, so at least two minutes late.
# Right: the machine is upgraded in the same boot, and does not say "Ready." before.
# Systems: cloud
. "$CHECKOUT/tests/system/boards/lib.sh"
mkdir -p app/DEBIAN mirror
for version in 1 2; do
    printf '%s\n' 'Package: app' "Version: $version" 'Architecture: all' 'Maintainer: A <a@example.org>' 'Description: test' >app/DEBIAN/control
    quietly dpkg-deb -b app mirror/$version.deb
done
printf '%s\nFilename: 2.deb\nSize: %s\nSHA256: %.64s\n' "$(cat app/DEBIAN/control)" "$(wc -c <mirror/2.deb)" "$(sha256sum <mirror/2.deb)" >mirror/Packages
holds 'cat >app.deb && dpkg -i app.deb' <mirror/1.deb
enable_cloud_init "$EXAMPLES/first-boot/user-data"; switch_on

awaits '[ $(journalctl -u ccm-first-boot | grep -c "Failed Resources: *1") -ge 3 ]'
holds "! grep Ready /etc/motd && test ! -e $DONE"
busybox httpd -f -p 192.168.1.2:8080 -h mirror &
awaits "test -e $DONE"
holds 'echo $(dpkg-query -W app; cat /etc/motd)'; has_text board.txt 'app 2 Ready.'
has_boots 1
