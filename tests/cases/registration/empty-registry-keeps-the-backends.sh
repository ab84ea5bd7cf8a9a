# All entries have expired during an outage. A proxy's file is guarded as docs/fleet/nats.md shows.
# Right: the file keeps its backends.
. "$LIB/nats-server.sh"
server
ccm registration init --max-age 1h >/dev/null
manifest <<'EOF'
- file:
    name: /srv/backends
    ensure: present
    content: "{{ join(map(registrations('prod', 'http', 'web', '*'), .Address), ' ') }}"
    control: {if: "len(registrations('prod', 'http', 'web', '*')) > 0"}
EOF
web='--cluster prod --protocol http --service web --address 10.0.0.1 --port 80'
ccm registration create $web --ttl 1h >/dev/null
applies; grep -q 10.0.0.1 /srv/backends || fail "no backend: $(cat out.txt)"
ccm registration rm $web --force >/dev/null
applies; grep -q 10.0.0.1 /srv/backends || fail "the backends are gone"
