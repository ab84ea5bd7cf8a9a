# An agent tries a revision that reboots by its own script. After the boot, the server is down at first.
# Right: the reboot follows the confirmation. The old revision does not come back, and the rest is a second trial.
# Tier: system
. "$LIB/agent-revisions.sh"
. "$LIB/boots.sh"
need busybox systemctl
mkdir site; printf '#!/bin/sh\nexec /opt/reboot\n' | install /dev/stdin site/restart
offer() { board "$1" ./restart | manifest site/manifest.yaml; tar czf site.tgz -C site .; mv site.tgz www/; }
start() { ccm agent 2>>agent.log & agent=$!; }
printf '%s\n' "manifests: [$web/site.tgz]" 'confirm_within: 10m' >/etc/choria/ccm/agent.yaml
program reboot 'ls /var/lib/ccm/journal >/opt/journals'
printf old | tee /srv/config >/srv/later; offer old; start; state good

offer newer; touch -d tomorrow www/site.tgz; ends 4 ccm agent run; calls reboot 1; has_text /srv/later old
exits 1 grep trial /opt/journals || fail "the machine has rebooted during the trial"
ends 4 ccm agent run; calls reboot 1; quietly shows 'waits for a reboot'
kill $agent $server; wait $agent $server; boot; start
within 30 shows 'when its server answers' || fail "$(cat status.txt)"
has_text /srv/config newer; has_text /srv/later old
serve; state good; has_text /srv/later newer; calls reboot 1
ends 0 ccm history --json; [ "$(grep -c '"state": *"kept"' out.txt)" = 2 ] || fail "not two trials: $(cat out.txt)"
