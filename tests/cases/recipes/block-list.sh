# The cookbook's recipe for a block list, with the real dnsmasq. Later the server has a page of errors in place of the list.
# Right: the listed name is blocked. The broken list fails the run, and dnsmasq goes on with the old one.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/init-scripts.sh"
need dnsmasq start-stop-daemon
used_machine; scripts_only; mkdir -p /etc/dnsmasq.d
program /etc/init.d/S80dnsmasq <<'END'
up() { dnsmasq -C /dev/null -7 /etc/dnsmasq.d -x /run/dnsmasq.pid --no-resolv --user=root --bind-interfaces -a 127.0.0.1; }
down() { start-stop-daemon -K -q -R 5 -p /run/dnsmasq.pid; }
case $1 in start) up ;; stop) down ;; restart) down; up ;; *) exit 1 ;; esac
END
echo address=/ads.example/0.0.0.0 >/srv/main/block.list
is_blocked() { busybox nslookup -type=a ads.example 127.0.0.1 | grep -q 'Address: 0.0.0.0'; }

recipe cookbook 'A block list for dnsmasq'
watch; /etc/init.d/S80dnsmasq start
follow; holds is_blocked
echo '<html>' >>/run/outside/srv/main/block.list
refuses 4 'bad option' m.yaml
has_text /etc/dnsmasq.d/block.conf address=/ads.example/0.0.0.0; holds is_blocked
/etc/init.d/S80dnsmasq stop
changed_only 'added /var/lib/ccm*' 'added /etc/dnsmasq.d/block.conf'
