# One call with --host sets up a board that has no ccm.
# Right: it reboots once, shows its wait, and exits 0. A second call changes nothing.
# Systems: busybox debian
. "$CHECKOUT/tests/system/boards/lib.sh"
holds rm /usr/bin/ccm
applies --host board site/site.yaml; says 'still waiting for the reboot'
cp out.txt first.txt
stable --host board site/site.yaml
is_finished 2
