# On Buildroot, the user switches a daemon off. Its script keeps an exit code in a variable named `status`.
# Right: the daemon ends.
. "$LIB/supervised-daemon.sh"
buildroot; daemon 0; script_with_variable
manifest <<<'- service: [vpn: {ensure: stopped}]'
applies
! pgrep -x vpn >/dev/null || fail "the run succeeds, and the daemon still runs"
