# The user sets up a firewall with examples/roles/ufw, makes mistakes, and changes the lists.
# Right: ufw is enabled only after all its rules, text stays text, and each spelling of a rule is stable.
# Tier: system
. "$LIB/ufw-role.sh"
printf '[Shop Full]\ntitle=Shop\ndescription=Shop\nports=81,444/tcp|444/udp\n' >/etc/ufw/applications.d/shop

calls ufw 'ufw_limit: [ssh]'; is_fully_checked; foresees 2
disk; refuses 4 'needs a running system' --root disk/root m.yaml
has_rules; is_off
for rule in '""' '"80; true"'; do calls ufw "ufw_allow: [$rule], ufw_check_ssh: false"; refuses 4 'ufw has refused'; is_off; done
calls ufw 'ufw_allow: [99999]' 'ufw_allow: [22]' 'ufw_check_ssh: false'; refuses 4 'Bad port'; is_off

cp /etc/ufw/before.rules .; echo nonsense >>/etc/ufw/before.rules
calls ufw 'ufw_check_ssh: false'; refuses 4 before.rules; is_off
cp before.rules /etc/ufw

calls ufw 'ufw_limit: [ssh], ufw_allow: [ssh, 80]' "ufw_allow: [Shop Full, 'proto tcp from 10.0.0.1/8 to any port 5432 comment \"a >= \$b\"']"
settles; is_on
calls ufw ''; stable
has_rules 'limit 22/tcp' 'allow 80' "allow 'Shop Full'" "allow from 10.0.0.0/8 to any port 5432 proto tcp comment 'a >= \$b'"
quietly /lib/ufw/ufw-init force-stop; settles; is_on
