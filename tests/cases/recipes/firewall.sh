# The cookbook's recipe for ufw meets rules that somebody has added by hand.
# Right: the firewall is on and lets ssh in. The old rules stay, with their comments.
# Tier: slow
. "$LIB/recipes.sh"
need ufw iptables ip
used_machine
for name in ufw iproute2; do build main $name 1; quietly dpkg -i /srv/main/${name}_1-1_all.deb; done
# A copy cannot load modules, or set most parameters of the kernel.
sed -i 's/^IPV6=.*/IPV6=no/; s/^IPT_SYSCTL=.*/IPT_SYSCTL=/' /etc/default/ufw
quietly ufw allow 443/tcp comment web; quietly ufw deny 25
rules() { ufw show added | grep ^ufw; }

recipe cookbook 'A firewall with ufw'
cp -r /checkout/examples/roles .
follow
holds iptables -C ufw-user-input -p tcp --dport 22 -j ufw-user-limit-accept
holds test "$(rules)" = "ufw allow 443/tcp comment 'web'"$'\nufw deny 25\nufw limit 22/tcp\nufw allow from 10.0.0.0/8 to any port 5432'
edited /etc/ufw/ufw.conf -ENABLED=no +ENABLED=yes
quietly /lib/ufw/ufw-init force-stop; changed_only 'content /etc/ufw/user?(6).rules' 'added /var/lib/ccm-roles*'
