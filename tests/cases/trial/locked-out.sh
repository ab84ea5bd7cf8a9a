# The operator logs in from another network namespace, and applies changes that prevent the next login.
# Right: the login works again when the trial has run out, and /etc is as before. tests/system/lockouts limits how long that takes.
# Evidence: https://github.com/serokell/deploy-rs/issues/106; sshd(8); nft(8)
# Tier: system
. "$LIB/timer.sh"
need sshd ssh ssh-keygen nft ip nsenter
TIME=6
ip netns add operator && ip link add lan type veth peer name lan netns operator || { echo "needs veth"; exit 77; }
ip -n operator address add 192.0.2.1/24 dev lan; ip -n operator link set lan up; ip link set lan up
echo 'address replace 192.0.2.2/24 dev lan' >/etc/lan.ip; ip -batch /etc/lan.ip
echo 'flush ruleset' >/etc/rules.nft; nft -f /etc/rules.nft || { echo "needs nf_tables"; exit 77; }
for name in key other host; do ssh-keygen -q -t ed25519 -N '' -f $name; done
install -D -m 600 key.pub /root/.ssh/authorized_keys; usermod -p '*' root
printf 'HostKey /case/host\nUseDNS no\n' >/etc/ssh/sshd_config
# With this file, the machine has SysV scripts.
install -m 755 /dev/null /etc/init.d/rcS
/etc/init.d/ssh start >/dev/null

remote() {
    nsenter --net=/run/netns/operator ssh -q -F /dev/null -i key -o BatchMode=yes -o ConnectTimeout=10 \
        -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null root@192.0.2.2 "$@" </dev/null
}
is_last() { ccm history --json | grep -o '"state": *"[a-z]*"' | tail -1 | grep -q "$1"; }
etc() { find /etc /root/.ssh -type f -print0 | sort -z | xargs -0 sha256sum; find /etc | sort; }
is_as_before() { etc | cmp -s - before; }
within 10 remote true || fail "set-up: no login"
etc >before

# locks_out WHAT: applies m.yaml over ssh. That connection may hang for ever.
locks_out() {
    hold_timers
    remote ccm apply --confirm-within ${TIME}s /case/m.yaml >out.txt 2>&1 &
    within 30 is_last trial || fail "$1: no trial: $(cat out.txt)"
    ! remote true || fail "$1: set-up: the login still works"
    release_timers
    within $((TIME + 10)) remote true || fail "$1: still locked out"
    within 10 is_last undone && within 10 is_as_before || fail "$1: $(etc | diff before -)"
    exits 1 remote ccm confirm 2>/dev/null || fail "$1: a late confirmation succeeds"
}
# sshd_has LINE: writes a manifest that adds a line to sshd_config.
sshd_has() {
    manifest <<END
- file: [/etc/ssh/sshd_config: {ensure: present, content: "HostKey /case/host\nUseDNS no\n$1\n"}]
- service: [ssh: {provider: sysv, ensure: running, subscribe: ["file#/etc/ssh/sshd_config"]}]
END
}

manifest <<'END'
- file:
    - /etc/rules.nft:
        ensure: present
        content: |
          flush ruleset
          table inet filter { chain input { type filter hook input priority 0; policy drop; }; }
- exec: [nft -f /etc/rules.nft: {refreshonly: true, subscribe: ["file#/etc/rules.nft"]}]
END
locks_out "a firewall rule"

manifest <<'END'
- file: [/etc/lan.ip: {ensure: present, content: "address replace 198.51.100.2/24 dev lan\n"}]
- exec:
    - network:
        command: ip address flush dev lan && ip -batch /etc/lan.ip
        provider: shell
        refreshonly: true
        subscribe: ["file#/etc/lan.ip"]
END
locks_out "a wrong address"

sshd_has 'AllowUsers nobody'
locks_out "a wrong sshd_config"

manifest <<<"- user: [root: {authorized_keys: [\"$(cat other.pub)\"], only_keys: true}]"
locks_out "removed keys"

# sshd accepts this file, stops, and cannot start with it. That needs no timer.
sshd_has 'ListenAddress 198.51.100.2'
exits 4 remote ccm apply --confirm-within 10m /case/m.yaml >out.txt 2>&1 || fail "a dead sshd is not noticed"
within 10 remote true && within 10 is_as_before || fail "a broken sshd_config: still locked out"

sshd_has 'MaxAuthTries 4'
shared=(-o ControlMaster=auto -o ControlPath=/run/shared -o ControlPersist=60)
remote "${shared[@]}" true >/dev/null 2>&1
remote "${shared[@]}" ccm apply --confirm-within 10m /case/m.yaml >out.txt 2>&1 || fail "apply: $(cat out.txt)"
exits 1 remote "${shared[@]}" ccm confirm || fail "a shared connection is taken as proof that logging in works"
is_last trial || fail "a refused confirmation ends the trial"
remote ccm confirm && is_last kept || fail "a new connection cannot confirm"
grep -q MaxAuthTries /etc/ssh/sshd_config || fail "the confirmed change is gone"
! etc | diff before - | grep '^[<>]' | grep -v /etc/ssh/sshd_config || fail "the hook stays"
