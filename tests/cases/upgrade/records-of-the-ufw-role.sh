# The released role for ufw has added one rule and replaced another. Then ccm and the role are upgraded.
# Right: the new role changes nothing, and an undo brings the old rule back.
# Tier: system
. "$LIB/ufw-role.sh"
released=${released:-ccm-released}
need $released
mv roles new; quietly cp -r "/checkout/tests/compat/$($released --version)/roles" .
quietly ufw allow 22/tcp comment 'the admins'
calls ufw 'ufw_limit: [22/tcp], ufw_allow: [80]'
ends 0 $released apply --undoable m.yaml
rm -r roles; mv new roles
stable; is_on; has_rules 'limit 22/tcp' 'allow 80'
ends 0 ccm undo; is_off; has_rules "allow 22/tcp comment 'the admins'"
rmdir /var/lib/ccm-roles/ufw || fail "a record stays"
