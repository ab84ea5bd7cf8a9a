# A trial changes a file in /etc and one in a home. Before its time is over, the owner of the home makes that file huge and sparse.
# Right: /etc is restored on time. The user's file is too large for a backup, so it stays.
# Tier: system
. "$LIB/timer.sh"
hold_timers
useradd -m ann; echo good >/etc/gate.conf
manifest <<'END'
- file: {name: /etc/gate.conf, ensure: present, content: "bad\n"}
- file: {name: /home/ann/.profile, ensure: present, content: "umask 027\n", owner: ann}
END
applies m.yaml --confirm-within 5s
runuser -u ann -- truncate -s 1T /home/ann/.profile || fail "setup: no sparse file"
grep -qx bad /etc/gate.conf || fail "setup: the trial has ended too early"
release_timers
within 30 grep -qx good /etc/gate.conf || fail "/etc is not restored"
[ "$(stat -c %s /home/ann/.profile)" = $((1 << 40)) ] || fail "the user's file is replaced without a backup"
