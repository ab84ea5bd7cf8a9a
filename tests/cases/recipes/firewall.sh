# The cookbook's recipe for ufw meets rules that somebody has added by hand.
# Right: the firewall is on and lets ssh in. The old rules stay, also a stricter one for ssh.
# Tier: slow
. "$LIB/recipes.sh"
need ufw iptables
used_machine
# A copy cannot load modules, or set most parameters of the kernel.
sed -i 's/^IPV6=.*/IPV6=no/; s/^IPT_SYSCTL=.*/IPT_SYSCTL=/' /etc/default/ufw
quietly ufw allow 443/tcp comment web
rules() { ufw show added | grep ^ufw; }

recipe cookbook 'A firewall with ufw'
follow
holds iptables -C ufw-user-input -p tcp --dport 22 -j ACCEPT
holds test "$(rules)" = "ufw allow 443/tcp comment 'web'"$'\nufw allow 22/tcp'
edited /etc/ufw/ufw.conf -ENABLED=no +ENABLED=yes
quietly /lib/ufw/ufw-init force-stop; changed_only 'content /etc/ufw/user?(6).rules'

for action in allow limit; do
    recipe cookbook 'A firewall with ufw'
    quietly ufw $action 22/tcp comment admins; old=$(rules)
    follow
    holds test "$(rules)" = "$old"
    edited /etc/ufw/ufw.conf -ENABLED=no +ENABLED=yes
    quietly /lib/ufw/ufw-init force-stop; changed_only 'content /etc/ufw/user6.rules'
done
