# Installs an .ipk of Yocto, which is an ar archive. The image has no `ar`.
# Right: the error names the missing program.
# Evidence: openembedded-core, busybox/defconfig: CONFIG_AR is not set.
need /usr/bin/ar
printf '%s\n' 'Package: app' 'Version: 1.0-r0' 'Architecture: all' >control; echo 2.0 >debian-binary
tar czf control.tar.gz ./control; tar czf data.tar.gz -T /dev/null; ar rc app.ipk debian-binary control.tar.gz data.tar.gz
PATH=/usr/local/bin:/usr/bin:/bin
install /bin/true /usr/bin/opkg; install -D /dev/null /var/lib/opkg/status
manifest <<<'- package: [app: {ensure: present, source: app.ipk, provider: opkg}]'
applies --noop m.yaml
type -ap ar | xargs rm -f
refuses 4 'may need `ar`'
