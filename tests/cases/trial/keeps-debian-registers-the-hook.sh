# On Debian with SysV init, a parallel boot runs only the scripts that update-rc.d has listed.
# Right: a trial registers its hook there.
. "$LIB/init-scripts.sh"
yocto; rm /etc/init.d/populate-volatile.sh; echo ID=debian >/etc/os-release
program /usr/sbin/update-rc.d <<<'echo "$*" >>/case/calls; [ "$2" != defaults ] || ln -sf "../init.d/$1" "/etc/rcS.d/S10$1"'
changes networking address; open_trial
grep -qx 'ccm-undo defaults' calls || fail "the hook is not registered"
