# Upgrades one of two machines from 0.2.0, under systemd and on trial.
# Right: the advice of the page takes a bad ccm back and installs a good one, and `mesh status` of each version reads the reports of both.
# Tier: system
. "$LIB/roll-out.sh"
need ccm-0.2.0
cp "$(command -v ccm-0.2.0)" old
fleet systemd a b
first_offer() { offers "$1"; sed -i '/validate:/,$d' modules/ccm/module.yaml; block 'yaml first.yaml' >>modules/ccm/module.yaml; }
# The timer of the page restarts the agent 2 s after a change or an undo, which may be after the report.
no_timer() { local units; units=$(on a systemctl list-units --no-legend --state=active,activating 'run-*') && [ -z "$units" ]; }
restarted() { within 20 no_timer || fail "the restart of a does not end"; }
first_offer broken; rolls_out 1; shows 'a undone: '; restarted; has old a b
hold_timers
first_offer new; ends 0 ccm mesh publish FLEET --key fleet.key --only a --wait 5m
restarted; has new a; has old b
ends 0 ccm mesh status FLEET; shows '^a +current .*[0-9]s$'; shows '^b +current .*\(ccm 0.2.0'
ends 0 ccm-0.2.0 mesh status FLEET; shows '^2 current'
