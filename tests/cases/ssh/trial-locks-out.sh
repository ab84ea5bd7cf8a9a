# A trial removes the operator's key. A shared connection is open, and goes on working.
# Right: nothing confirms. The key comes back, and ccm says that the run was undone and exits 4.
# Evidence: https://github.com/serokell/deploy-rs/issues/106 and 214
# Tier: system
. "$LIB/ssh.sh"
need sshd ssh busybox strip
need systemctl
target gate 2201; share_connections; ssh gate test 1
manifest <<<'- file: [/root/.ssh/authorized_keys: {ensure: present, mode: "0600", content: "# nobody\n"}]'
refuses 4 undone --host gate --confirm-within $SHORT_TRIAL m.yaml
within 10 ssh -S none -o BatchMode=yes gate test 1 2>/dev/null || fail "still locked out"
