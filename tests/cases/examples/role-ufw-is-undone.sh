# The user takes back a run of examples/roles/ufw, which has added one rule and replaced another.
# Right: the old rule is back, and ufw is on or off as before. That also holds without a trial, which would save /etc.
# Tier: system
. "$LIB/ufw-role.sh"
quietly ufw allow 22/tcp comment 'the admins'
calls ufw 'ufw_limit: [22/tcp], ufw_allow: [80]'
for state in is_off is_on; do
    for flag in --confirm-within=10m --undoable; do
        applies $flag m.yaml; is_on; has_rules 'limit 22/tcp' 'allow 80'
        ends 0 ccm undo; $state; has_rules "allow 22/tcp comment 'the admins'"
    done
    quietly ufw --force enable
done
quietly iptables -C ufw-user-input -p tcp --dport 22 -j ACCEPT
