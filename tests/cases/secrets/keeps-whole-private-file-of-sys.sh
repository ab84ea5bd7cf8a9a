# A new file gets the whole of a file that only root can read in /sys, as a virtual machine's token.
# Right: other users cannot read it.
. "$LIB/secret-data.sh"
quietly mount -t tmpfs -o mode=755 none /sys/class; (umask 377; echo correct-horse >/sys/class/token)
manifest <<<"- file: [/etc/token: {content: \"{{ file('/sys/class/token') }}\"}]"
applies; is_private /etc/token
