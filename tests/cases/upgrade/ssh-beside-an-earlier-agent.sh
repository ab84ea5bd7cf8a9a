# The target has the released ccm, and its agent runs. A trial comes with --host.
# Right: that ccm is left alone. Its agent changes nothing while the trial is open, and works afterwards.
# Tier: system
. "$LIB/ssh.sh"
released=${released:-ccm-released}
need $released sshd ssh busybox strip systemctl
target gate 2201
cp "$(command -v $released)" /opt/box/ccm
manifest /opt/agent.yaml <<<'- file: [/srv/agent: {ensure: present, content: a}]'
echo 'manifests: [/opt/agent.yaml]' | install -D -m 644 /dev/stdin /etc/choria/ccm/agent.yaml
manifest <<<'- file: [/etc/gate.conf: {ensure: present, content: new}]'
# The login for the confirmation waits for a sign.
printf '#!/bin/sh\ncase "$*" in *"-S none"*) : >open; until [ -e go ]; do sleep 0.1; done; esac\nexec ssh "$@"\n' >via; chmod +x via
ccm apply --host gate --ssh ./via --confirm-within 1h m.yaml >out.txt 2>&1 & sender=$!
within 60 test -e open || fail "no trial: $(tail -1 out.txt)"
on gate /opt/box/ccm agent >agent.txt 2>&1 &
within 15 grep -q 'confirm' agent.txt || fail "the agent does not see the trial: $(tail -1 agent.txt)"
on gate test ! -e /srv/agent || fail "the agent has run during the trial"
touch go; wait $sender || fail "apply exits $?: $(tail -1 out.txt)"
says 'Run 1 is kept.'
within 60 on gate test -e /srv/agent || fail "the agent does not work: $(tail -1 agent.txt)"
cmp -s /opt/box/ccm "$(command -v $released)" || fail "the installed ccm has changed"
on gate test ! -e /var/lib/ccm/ccm-for-boot || fail "the copy stays"
