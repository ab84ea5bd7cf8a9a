# A script applies a bundle, checks its health after the next boot, and undoes it if that fails.
# Right: the columns of the history, the count of checks and the exit codes are those that it reads.
. "$LIB/boot-trial.sh"
release 1 good; applies --undo-on-failure 1.ccm
release 2 bad; applies --undo-on-failure 2.ccm
[ "$(ccm history | awk '$3 == "kept" { print $1 }' | xargs)" = '1 2' ] || fail "the history has other columns"
applies --monitor-only 2.ccm; grep -q 'Checked Resources: 1' out.txt || fail "the checks are not counted"
cp /etc/app.conf /run/app; ends 4 ccm apply --monitor-only 2.ccm
ends 0 ccm undo --force; runs good 1; cp /etc/app.conf /run/app
# The first command after a cut takes back an unfinished run.
release 3 bad '- exec: [wait: {provider: shell, command: "touch /case/begun; sleep 9999", undo: "true"}]'
powered 'ccm apply --undo-on-failure 3.ccm'
within 15 test -e begun || fail "setup: no run"
cut_power; ends 0 ccm history; runs good 1
