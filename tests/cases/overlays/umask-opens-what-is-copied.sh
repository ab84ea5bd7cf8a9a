# An overlay is checked out under the umask 000, as on some build servers, or under 002. It is applied from its folder.
# Right: the same modes as from a tarball. logrotate ignores a file that its group can write.
. "$LIB/overlay-checkout.sh"
for mask in 000 002; do
    rm -rf site /etc/app; (umask $mask; copy_to /; put usr/bin/hello; put etc/logrotate.d/app; put etc/app/conf; chmod +x site/overlay/usr/bin/hello)
    arrives folder
    for path in /usr/bin{,/hello} /etc/{logrotate.d,app}; do has_modes 755 $path; done
    has_modes 644 /etc/logrotate.d/app
done
