# A refresh switches ufw on without a rule for ssh. Nothing refuses the trial, and nobody confirms it.
# Right: after the undo the files of ufw are as before, so the next boot does not lock the operator out.
# Tier: slow
need ufw iptables systemctl
manifest <<'END'
- file:
    - /etc/ufw/applications.d/shop: {ensure: present, content: "[Shop]\ntitle=Shop\ndescription=Shop\nports=443/tcp\n"}
- exec:
    - ufw --force enable: {refreshonly: true, subscribe: ["file#/etc/ufw/applications.d/shop"]}
END
cp -a /etc/ufw before
applies --confirm-within 5m m.yaml
grep -q ^ENABLED=yes /etc/ufw/ufw.conf || fail "setup: ufw is not enabled"
ends 0 ccm undo
diff -r before /etc/ufw >diff.txt || fail "the next boot has the new firewall: $(grep -m1 '^> ENABLED' diff.txt)"
