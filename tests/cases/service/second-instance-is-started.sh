# A gateway runs a bridge for one serial port. A release adds a second script for the same program, with its own pid file.
# Right: both daemons run.
. "$LIB/numbered-scripts.sh"
scripts_only
script /etc/init.d/S60port-a port-a bridged 101; boot
script S61port-b port-b bridged 102
manifest <<'END'
- file: [/etc/init.d/S61port-b: {source: S61port-b, mode: "0755"}]
- service: [port-a: {ensure: running}, port-b: {ensure: running}]
END
applies
runs bridged 101 && runs bridged 102 || fail "only this runs: $(pgrep -a bridged)"
stable
