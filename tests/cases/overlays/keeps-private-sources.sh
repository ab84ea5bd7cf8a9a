# Two keys have 0600, in a checkout with any umask. One is new, and the other has a readable old copy.
# Right: other users can read neither. Under the umask 077 nothing shows which file is a key, so the copy fails there.
. "$LIB/overlay-checkout.sh"
for mask in 002 027 077; do for site in site site.tgz; do
    rm -rf site /etc/app; install -D -m 644 /dev/null /etc/app/old.key
    (umask $mask; copy_to /etc/app; put old.key; put new.key; chmod 600 site/overlay/*.key); tar czf site.tgz site
    if [ $mask = 077 ]; then
        refuses 4 'would close /etc/app/old.key' $site
    else
        applies $site; has_modes '600 600' /etc/app/{old,new}.key
    fi
    [ -z "$(runuser -u nobody -- grep -s text /etc/app/{old,new}.key 2>&1)" ] || fail "everybody can read a key of $site under the umask $mask"
done; done
