# The user captures all of /etc from one card, and applies it to another.
# Right: the second card keeps its own keys, id, accounts and disks. Each path that is left out is named.
. "$LIB/capture.sh"
own='machine-id ssh/ssh_host_ed25519_key dropbear/dropbear_rsa_host_key shadow- .git/HEAD'
for name in old new; do
    card $name
    for file in $own; do put $name/etc/$file 600 "only-$name"; done
    put $name/etc/fstab 644 "PARTUUID=only-$name / ext4 defaults 0 1"
    put $name/etc/shadow 600 "root:\$6\$only-$name:19000::::::"
done
put old/etc/ssh/sshd_config 644 'PasswordAuthentication no'
mkfifo old/etc/pipe; truncate -s 2M old/etc/large
captures --root old /etc
exits 1 grep -r only-old site || fail "the site has the identity of the card"
for file in ${own%/HEAD} fstab passwd pipe large; do left_out /etc/$file; done
applies --root new site
for file in $own fstab shadow; do grep -q only-new new/etc/$file || fail "the new card has lost its $file"; done
cmp {old,new}/etc/ssh/sshd_config || fail "sshd_config is missing"
declines 'user#' --root old /etc/shadow
ends 0 ccm capture -o disks --root old /etc/fstab
grep -i warn out.txt | grep -q /etc/fstab && cmp old/etc/fstab disks/files/etc/fstab || fail "a named fstab is not captured with a warning"
