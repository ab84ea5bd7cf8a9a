# The user captures an account and some folders from an SD card, and applies the site from git to a new card.
# Right: the old card is not written. The new one gets the same links, owners, modes and bytes, but not the share's data.
. "$LIB/capture.sh"
card old; card new
echo 'ann:x:1005:1005:Ann:/home/ann:/bin/sh' >>old/etc/passwd
printf 'ann:x:1005:\nmedia:x:2000:ann\n' >>old/etc/group
echo 'ann:$6$salt$hushhush:19000::::::' >>old/etc/shadow
put old/home/ann/.ssh/authorized_keys 600 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa ann'
chmod 700 old/home/ann/.ssh
put old/etc/web/available/shed 644 'root ${uri} {{ x }};'
mkdir old/etc/web/{enabled,empty}; ln -s /etc/web/available/shed old/etc/web/enabled/shed
printf '\377\0\1' >old/etc/web/icon
put old/srv/www/html/run 755 '#!/bin/sh'
put old/srv/share/photo 644 holiday
chown -R 1005:1005 old/home/ann old/srv/www/html; chgrp 2000 old/srv/share; chmod 2770 old/srv/share
before=$(state old)
captures --root old /etc/web /srv/www/html/run 'file#/srv/share' 'user#ann'
[ "$(state old)" = "$before" ] || fail "the capture has changed the card"
ends 0 ccm capture -o again --root old 'user#ann' 'file#/srv/share' /srv/www/html/run /etc/web /etc/web/icon
diff -r site again || fail "the same things give another site"
stable --root old site
through_git
exits 1 grep -r hushhush clone || fail "the password's hash is in git"
cp site/secrets.yaml clone/
applies --root new clone
rm old/srv/share/photo
for folder in etc/web srv home/ann/.ssh; do same old/$folder new/$folder; done
grep -qF 'ann:$6$salt$hushhush:' new/etc/shadow && grep -qx media:x:2000:ann new/etc/group || fail "ann lacks her password or group"
