# An overlay replaces a firmware's faulty script. A new firmware mends it, and the overlay is applied again. Then it drops the script.
# Right: the faulty version does not return.
. "$LIB/overlay-revisions.sh"
put /usr/sbin/web-login faulty; put overlay/usr/sbin/web-login patched; put overlay/etc/motd.app
revision <<<"$copy"; applies; put /usr/sbin/web-login mended; applies
rm overlay/usr/sbin/web-login; applies; has_text /usr/sbin/web-login patched
