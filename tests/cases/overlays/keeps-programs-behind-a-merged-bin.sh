# An overlay for a split /usr has the link bin/env -> ../usr/bin/env. This machine's /bin is a symlink to usr/bin.
# Right: the copy does not enter /bin, where that link would replace the program and lead nowhere.
. "$LIB/overlay-checkout.sh"
[ -L /bin ] || fail "setup: /usr is not merged"
copy_to /; mkdir site/overlay/bin; ln -s ../usr/bin/env site/overlay/bin/env
ends 4 ccm apply site; [ -x /usr/bin/env ] || fail "the program is lost"
