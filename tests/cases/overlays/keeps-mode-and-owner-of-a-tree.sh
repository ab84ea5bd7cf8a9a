# The copy of a web root gets an `owner` and a `mode` with write permission for the group.
# Right: its existing folders get both.
. "$LIB/overlay-checkout.sh"
useradd -r web
copy_to /srv/www; put uploads/README; arrives folder
copy_to /srv/www 'owner: web, mode: "0664"'; arrives folder
has_owner /srv/www/uploads web; has_modes 775 /srv/www/uploads; has_modes 664 /srv/www/uploads/README
