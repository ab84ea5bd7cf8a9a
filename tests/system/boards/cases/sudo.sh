# A user with a password for sudo applies a site that runs `shutdown -r +1`. During that minute, only root may log in.
# Right: ccm asks once, waits through the denied logins, and finishes.
# Systems: debian
. "$CHECKOUT/tests/system/boards/lib.sh"
holds 'rm /usr/bin/ccm && useradd -m -G sudo ann && echo ann:0pen-sesame | chpasswd && install -D -o ann /tree/key.pub ~ann/.ssh/authorized_keys'
sed -i 's/- reboot:/- shutdown -r +1:/' site/site.yaml
typing() { { within 60 grep -qs 'Password for' tty.txt; echo 0pen-sesame; } | script -qefc "$*" tty.txt; }
ends 0 typing ccm apply --sudo --host ann@board site/site.yaml
[ "$(grep -c 'Password for' out.txt)" = 1 ] || fail "asked more than once"
holds 'journalctl -b -1 -u ssh | grep "Access denied for user ann"'
is_finished 2
