# image DIR NAME: an image with this host name.
image() { mkdir -p "$1/etc" "$1/srv"; echo "$2" >"$1/etc/hostname"; }
