# A trial of 5 seconds blocks the mirror with a firewall rule, and then installs a package. The time does not run while apt works.
# Right: apt gives up within seconds, and not after minutes. The rule is gone.
# Tier: slow
. "$LIB/trial.sh"
need nft apt-get strace systemctl
operator && address
rm -rf /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/* /var/lib/apt/lists/*
echo 'deb [trusted=yes] http://192.0.2.1/ ./' >/etc/apt/sources.list
manifest <<'EOF'
- exec: [block: {command: "nft 'table inet a { chain b { type filter hook input priority 0; policy drop; }; }'", undo: "true"}]
- package: [ccm-test-missing: {ensure: present}]
EOF
gives_up() {
    # Without the filter, strace stops at every system call, and the trial can end before apt starts.
    ends 4 strace --seccomp-bpf -fo calls -s 99 -e trace=execve ccm apply --confirm-within "$1s" --allow-irreversible m.yaml
    grep -q "apt-get.*Timeout=$(($1 < 30 ? $1 : 30)).*update" calls && grep -qi 'timed out' out.txt || fail "apt has not given up: $(cat out.txt)"
}
with_enough_time 5 gives_up
reachable || fail "the rule stays"
