# A folder of the overlay is a symlink on the machine: a user's, one into RAM as in Buildroot, or one in a purged tree.
# Right: nothing is written or purged through these links.
. "$LIB/overlay-checkout.sh"
useradd -m ann; mkdir /srv/{roots,data,app} /run/keys; echo mine >/srv/data/db
ln -s /srv/roots ~ann/.config; chown -h ann ~ann/.config; ln -s /run/keys /etc/keys; ln -s /srv/data /srv/app/data
for folder in home/ann/.config etc/keys; do rm -rf site; copy_to /; put $folder/conf; refuses 4 /$folder site; done
[ ! -e /srv/roots/conf ] && [ ! -e /run/keys/conf ] || fail "written through a link"
rm -r site; copy_to /srv/app 'purge: true'; put data/README; refuses 4 /srv/app/data site
has_text /srv/data/db mine
