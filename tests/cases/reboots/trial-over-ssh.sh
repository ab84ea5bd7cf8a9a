# A trial with --host reboots by a script of the site, which fails at first. Then `mesh push` meets a reboot.
# Right: only the command runs after the confirmation, and the rest is a second trial.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/boots.sh"
need systemctl
target pi 2201 'ListenAddress 127.0.0.2:22'; installed
mkdir site; printf '#!/bin/sh\nexec /opt/reboot\n' | install /dev/stdin site/restart
program reboot 'echo no bus >&2; exit 1'; board one ./restart | manifest site/manifest.yaml
refuses 4 'no bus' --host pi --confirm-within 10m site; says 'Run 1 is kept'

program reboot "ls /var/lib/ccm/journal >/opt/journals; $NEW_BOOT"; program always
{ echo '- exec: [/opt/always: {undo: "true"}]'; board two ./restart; } | manifest site/manifest.yaml
applies --host pi --confirm-within 10m site; says 'Run 2 is kept'; says 'Run 3 is kept'
calls reboot 1; calls always 2; quietly on pi grep two /srv/later
exits 1 grep trial /opt/journals || fail "the machine has rebooted during the trial"

mkdir -p modules/m; { echo resources:; board three; } >modules/m/module.yaml
echo "machines: {pi: {address: 127.0.0.2, modules: [m], host_key: $(cat /etc/ssh/ssh_host_ed25519_key.pub)}}" >mesh.yaml
ends 0 ccm mesh push; says 'pi       changed'; calls reboot 2; quietly on pi grep three /srv/later
