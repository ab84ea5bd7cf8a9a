# The disk of an agent becomes read-only. The agent starts without its server, which comes back later.
# Right: it applies the stored version, and then the new one.
# Tier: slow
need python3
mkdir -p www /etc/choria/ccm
says() { echo "- file: {name: /srv/motd, ensure: present, content: $1}" | manifest www/m.yaml; }
serve() { python3 -m http.server -b 127.0.0.1 -d www 8000 >/dev/null 2>&1 & server=$!; }
says one; serve
echo 'manifests: [http://127.0.0.1:8000/m.yaml]' >/etc/choria/ccm/agent.yaml
ccm agent 2>agent.log & agent=$!
within 15 test -e /srv/motd || fail "set-up: nothing applied"
kill $agent $server; wait; rm /srv/motd
mount --bind /var/lib /var/lib && mount -o remount,bind,ro /var/lib || fail "set-up: mount"
ccm agent 2>agent.log &
within 25 test -e /srv/motd || fail "the stored version is not applied"
says two; serve
within 25 grep -q two /srv/motd || fail "the new version is not applied"
