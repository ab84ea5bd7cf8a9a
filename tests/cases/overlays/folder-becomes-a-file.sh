# A release puts a file in the place of one folder of its overlay, and a link in that of another.
# Right: the dry run and the run succeed, and the way back too. A folder with somebody else's file stays whole.
. "$LIB/overlay-revisions.sh"
folders() { rm -rf overlay; put overlay/srv/wireless/a; put overlay/srv/wireless/deep/b; point overlay/srv/www/index a; }
folders; revision <<<"$copy"; applies
rm -r overlay/srv/*; put overlay/srv/wireless all; point overlay/srv/www /tmp
touch /srv/wireless/deep/foreign; refuses 4 'one is a directory'; there /srv/wireless/deep/foreign
folders; applies; rm /srv/wireless/deep/foreign
rm -r overlay/srv/*; put overlay/srv/wireless all; point overlay/srv/www /tmp
applies --noop m.yaml; there /srv/wireless/deep/b
applies; has_text /srv/wireless all; has_text <(readlink /srv/www) /tmp; stable
folders; applies --noop m.yaml; applies; there /srv/wireless/deep/b; gone /tmp/index; stable
