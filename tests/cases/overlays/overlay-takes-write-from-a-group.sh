# The folder /var/log belongs to the group of the log daemon, as on Ubuntu. An overlay from git adds a folder below it.
# Right: /var/log keeps its mode, so the daemon can still create files.
. "$LIB/overlay-checkout.sh"
useradd -r logger; chgrp logger /var/log; chmod 775 /var/log
copy_to /; put var/log/app/.gitkeep
for road in tarball bundle folder; do arrives $road; has_modes 775 /var/log; done
