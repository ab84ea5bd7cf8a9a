# The user previews the cookbook's recipe for ufw over ssh, and applies it as a trial.
# Right: the trial is kept although logins are limited, and a client reaches only the ports that are open to it.
# Tier: system
. "$LIB/recipes.sh"
. "$LIB/ufw-role.sh"
. "$LIB/login.sh"
need busybox
server 192.0.2.2; echo hello >index.html
for port in 443 5432; do quietly nsenter --net=/run/netns/gate busybox httpd -p $port; done
reaches() { timeout 3 busybox wget -qO/dev/null "http://192.0.2.2:$1/"; }
within 10 reaches 5432 || fail "setup: no server"
recipe cookbook 'A firewall with ufw'
cp -r /case/roles .; rm -rf /var/lib/apt/lists/*; quietly sh -c "$(quoted apt-get)"
applies --host gate --sudo --noop m.yaml
applies --host gate --sudo --confirm-within 10m m.yaml
grep -q 'is kept' out.txt || fail "not kept: $(tail -n 2 out.txt)"
stable --host gate --sudo m.yaml
within 10 reaches 443 || fail "port 443 is closed"
never 1 reaches 5432 || fail "port 5432 is open to another network"
