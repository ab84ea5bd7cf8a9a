# An overlay has lib/firmware. The machine has a merged /usr, so its /lib is a symlink.
# Right: the refusal names the folder of the overlay to which those files must move.
. "$LIB/overlay-checkout.sh"
[ -L /lib ] || { echo "needs a merged /usr"; exit 77; }
copy_to /; put lib/firmware/radio.bin
refuses 4 overlay/usr/lib site
