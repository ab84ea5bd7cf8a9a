# On Yocto, a trial sets a wrong address. The user pulls the plug.
# Right: the next boot restores the file before the network starts. A boot without ccm restarts nothing afterwards.
. "$LIB/init-scripts.sh"
yocto; changes networking address; open_trial
boots_with address || fail "the file is $(cat /etc/address), but the network has started with the trial's address"
