# A user turns a copied folder of her home into a link to a folder of root. She also names a file of the site in her dropped dotfile.
# Right: nothing is removed through her link, and her text does not keep the site's file.
. "$LIB/overlay-revisions.sh"
useradd -m ann; put overlay/home/ann/.app/conf; put overlay/home/ann/rest; put /etc/app/conf
revision <<END; applies
$copy
- file: [/home/ann/.apprc: {content: x}, /etc/debug.conf: {content: x}]
END
runuser -u ann -- sh -ec 'cd; mv .app old; ln -s /etc/app .app; echo " /etc/debug.conf" >>.apprc' || fail "setup: ann cannot edit"
rm -r overlay/home/ann/.app; revision <<<"$copy"; applies
there /etc/app/conf; gone /etc/debug.conf
