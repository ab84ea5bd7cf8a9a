# Agents try each revision before they keep it. One roll-out works, and the next one fails.
# Right: the second machine gets the first only after the trial of the first machine, and never gets the other.
# Tier: slow
. "$LIB/timer.sh"
. "$LIB/mesh.sh"; server
machines a b; mkdir -p /var/lib/ccm
writes() { echo "resources: [{file: {name: \"/srv/{{ Facts.host.info.hostname }}\", ensure: present, content: $1}}$2]" >modules/m/module.yaml; }
writes one; publish || fail "set-up: $(cat out.txt)"
hold_timers
for name in a b; do
    echo "{manifests: [obj://FLEET/$name], report: kv://FLEET_STATUS, confirm_within: 12s}" >$name.yaml
    unshare --uts --mount sh -c \
        "hostname $name; mount -t tmpfs -o mode=755 none /run; mount -t tmpfs -o mode=700 none /var/lib/ccm; exec ccm agent --config $PWD/$name.yaml" 2>$name.log &
done
within 30 status || fail "not current: $(cat out.txt a.log)"
writes two; publish --batch 1 --wait 4m || fail "$(cat out.txt)"
[ $(($(stat -c %Y /srv/b) - $(stat -c %Y /srv/a))) -ge 4 ] || fail "b did not wait for the trial of a"
writes three ', {exec: {name: /bin/false}}'
exits 1 publish --batch 1 --wait 4m && shows 'a undone: ' && shows '1 not published' || fail "$(cat out.txt)"
grep -q two /srv/a && grep -q two /srv/b || fail "a: $(cat /srv/a), b: $(cat /srv/b)"
