# A site of 600 KB goes over 64 kbit/s and 600 ms as a trial. That takes longer than the trial's time.
# Right: the time counts from the run, and the trial is confirmed.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/downloads.sh"
. "$LIB/slow-line.sh"
need systemctl
target pi 2201; ends 0 ccm facts --host pi
noise app 600000; manifest <<<'- file: [/srv/app: {ensure: present, source: app}]'
far 600; slow 64
carries 600000 applies --host pi --confirm-within 1m m.yaml
ends 0 ccm history --host pi; says kept
on pi cmp -s /srv/app - <app || fail "wrong file"
