# A trial with --host sets up a board that has no ccm.
# Right: the boot does not undo the first part, and the rest is a second trial.
# Systems: busybox debian openwrt
. "$CHECKOUT/tests/system/boards/lib.sh"
holds rm /usr/bin/ccm
applies --host board --confirm-within 10m site/site.yaml; says 'Run 1 is kept'; says 'Run 2 is kept'
is_finished 2
