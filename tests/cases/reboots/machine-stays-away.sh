# A machine does not come back from its reboot. This case takes ten minutes, but is idle.
# Right: ccm shows that it waits, and then fails with the reason.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/boots.sh"
target pi 2201; installed
program reboot 'kill $(cat /run/sshd.pid)'; board one | manifest
CCM_NOTICE_AFTER=10s refuses 4 'not back from its reboot after 10m' --host pi m.yaml
says 'still waiting for the reboot'; says 'Connection refused'; says 'the rest of the manifest was not applied'
