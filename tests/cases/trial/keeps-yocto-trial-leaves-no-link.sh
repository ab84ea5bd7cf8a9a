# On Yocto with ccm installed, the power fails during a trial.
# Right: the next boot undoes it, and removes the hook with all its links.
. "$LIB/init-scripts.sh"
yocto; changes networking address; open_trial
one_boot 'for try in {1..1200}; do grep -qx old /run/address && ! ls /etc/{init,rc?}.d/*ccm-undo 2>/dev/null | grep -q . && exit; sleep 0.2; done; exit 1' ||
    fail "not undone, or the hook stays: $(cat /etc/address; find /etc -name '*ccm-undo')"
