# An agent gets a new version of a strict manifest, which the check before the run refuses.
# Right: the agent keeps the last good version, and still repairs the machine with it.
need python3 tar; mkdir -p www /etc/choria/ccm
publish() { printf '%s\n' 'data: {port: 8080}' "ccm: {strict: true, resources: [file: [/srv/port: {content: '{{ $1 }}'}]]}" >manifest.yaml; tar -czf new manifest.yaml; mv new www/site.tgz; }
publish Data.port; python3 -m http.server 8123 --bind 127.0.0.1 --directory www >/dev/null 2>&1 &
listens 8123
echo 'manifests: [http://127.0.0.1:8123/site.tgz]' >/etc/choria/ccm/agent.yaml; ccm agent >agent.log 2>&1 &
within 30 test -e /srv/port || fail "the first version was not applied"
publish 'Data.prot ?? 80'; ends 4 ccm agent run
rm -f /srv/port; ends 4 ccm agent run; has_text /srv/port 8080
