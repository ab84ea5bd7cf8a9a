# One command moves sshd to another port and reloads it. The saved network does not bring that back.
before() {
    with_address
    manifest <<'END'
- exec:
    - echo Port 2222 >>/etc/ssh/sshd_config && systemctl reload ssh: {provider: shell, undo: "true"}
END
}
# A firewall that is only enabled has not been tried.
after() {
    ccm ensure --confirm-within 1m service nftables unmanaged --enable 2>&1 | grep 'only for the next boot' || fail "no refusal"
}
