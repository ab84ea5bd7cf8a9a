# An overlay with one dotfile is checked out under the umask 002, and sent with --host. The user's group is `users`.
# Right: the home keeps its mode, so sshd still accepts the user's key.
. "$LIB/overlay-checkout.sh"
server
useradd -m -g users -p '*' ann; useradd -g users bob; chmod 755 ~ann
install -d -m 700 -o ann ~ann/.ssh; install -m 600 -o ann ~/.ssh/authorized_keys ~ann/.ssh/
ssh ann@box true || fail "setup: ann cannot log in"
(umask 002; copy_to /; put home/ann/.vimrc)
applies --host box site
ssh ann@box true 2>/dev/null || fail "ann is locked out: the home has the mode $(stat -c %a ~ann)"
