# ssh has `ControlMaster auto` without `ControlPersist`. While ccm runs, the operator logs in to the same machine.
# Right: that session goes on after ccm has ended, also if only a wrapper has the setting.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201; installed
manifest <<<"- exec: [wait: {command: \"/bin/sh -c ': >/opt/log/began; until test -e /opt/log/joined; do /bin/sleep 0.1; done'\"}]"
sharing='ssh -o ControlMaster=auto -o ControlPath=/run/shared'
printf '#!/bin/sh\nexec %s "$@"\n' "$sharing" >via; chmod +x via
for ssh in "$sharing" ./via; do
    ccm apply --host gate --ssh "$ssh" m.yaml >out.txt 2>&1 & run=$!
    within 20 test -e /opt/log/began || fail "no run: $(tail -1 out.txt)"
    ./via gate ': >/opt/log/joined; until test -e /opt/log/ended; do /bin/sleep 0.1; done' &
    wait $run || fail "apply exits $?"
    touch /opt/log/ended
    wait $! || fail "the other session was cut, with $ssh"
    rm /opt/log/{began,joined,ended}
done
