# The user tries a new address on Yocto's read-only image, which comes without update-rc.d. The power fails.
# Right: the trial is accepted, and the next boot undoes it.
. "$LIB/init-scripts.sh"
yocto; rm /usr/sbin/update-rc.d; changes networking address; open_trial
boots_with address || fail "the trial is not undone"
