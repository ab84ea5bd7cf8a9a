# In a trial, a refresh runs `chmod -R` on the operator's home, so sshd ignores the keys. Nothing refuses the trial.
# Right: after the undo the operator can log in.
# Tier: slow
. "$LIB/login.sh"
. "$LIB/timer.sh"
server 192.0.2.2
manifest <<'END'
- file:
    - /home/ops/app/index.html: {ensure: present, parents: true, content: "hello\n"}
- exec:
    - chmod -R 777 /home/ops: {refreshonly: true, subscribe: ["file#/home/ops/app/index.html"]}
END
hold_timers 1; ends 4 ccm apply --host gate --sudo --confirm-within 10s m.yaml
within 15 logs_in || fail "still locked out, and the history says: $(ccm history | grep -m1 'undone[: ].*confirmed')"
