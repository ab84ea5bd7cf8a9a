# A release replaces a script and a link of the base image. They name two new files. The image goes back to the release before.
# Right: the script and the link stay, and so do those two files. A third new file goes.
. "$LIB/overlay-revisions.sh"
put image/etc/init.d/rcS 'run-parts /etc/init.d'; point image/etc/resolv.conf ../tmp/resolv.conf
put overlay/etc/motd; release 1
put overlay/etc/init.d/rcS '/usr/sbin/board-init -q'; put overlay/usr/sbin/board-init; put overlay/etc/init.d/S90debug
point overlay/etc/resolv.conf resolv.board; put overlay/etc/resolv.board; release 2
applies --root image 2.tgz; applies --root image 1.tgz
gone image/etc/init.d/S90debug; reports file#/usr/sbin/board-init stays
stable --root image 1.tgz; there image/usr/sbin/board-init image/etc/resolv.board
