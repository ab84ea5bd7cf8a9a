# A newer revision waits for an `exec` with a `timeout`, and then for apt. The agent's limit is one second instead of an hour.
# Right: both come to their end, and the newer revision follows.
# Tier: slow
. "$LIB/apt-mirror.sh"
mirror; mkdir -p build/slow/DEBIAN /etc/choria/ccm
printf '#!/bin/sh\ntouch /case/apt.began; until [ -e /case/apt.go ]; do sleep 0.1; done\n' | install /dev/stdin build/slow/DEBIAN/postinst
offer slow 1; quietly apt-get update
manifest <<'END'
- exec: {name: job, provider: shell, command: 'cd /case; touch job.began; until [ -e job.go ]; do sleep 0.1; done', timeout: 5h}
- package: [slow]
END
echo 'manifests: [/case/m.yaml]' >/etc/choria/ccm/agent.yaml
CCM_HUNG_AFTER=1s ccm agent >agent.log 2>&1 &
for work in job apt; do
    within 60 test -e $work.began || fail "no $work: $(cat agent.log)"
    manifest <<<'- file: [/srv/newer: {content: x}]'
    never 5 grep -q 'ERROR\|Applied' agent.log || fail "$work is ended: $(cat agent.log)"
    touch $work.go
done
within 60 test -e /srv/newer && [ "$(version_of slow)" = 1 ] || fail "$(tail -n 3 agent.log)"
