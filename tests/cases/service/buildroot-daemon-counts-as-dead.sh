# On Buildroot, a daemon runs, and its script keeps an exit code in a variable named `status`. The user changes its configuration.
# Right: the daemon is restarted, and the second run is stable.
. "$LIB/supervised-daemon.sh"
buildroot; daemon 0; script_with_variable
changes new 'ensure: running'
applies; uses new; stable
