# An agent's server sends ten bytes a second, which would take almost three hours for the site.
# Right: the fetch fails after about ten minutes.
# Tier: system
. "$LIB/downloads.sh"
mkdir -p www/cgi-bin /etc/choria/ccm; web
noise app 100000; manifest manifest.yaml <<<'- file: [/srv/app: {ensure: present, source: app}]'
tar czf site.tgz manifest.yaml app
install /dev/stdin www/cgi-bin/site.tgz <<'END'
#!/bin/sh
printf 'Content-Length: %s\r\n\r\n' "$(wc -c </case/site.tgz)"
while dd bs=50 count=1 status=none; do echo x >>/case/pieces; sleep 5; done </case/site.tgz
END
echo "manifests: [$WEB/cgi-bin/site.tgz]" >/etc/choria/ccm/agent.yaml
ccm agent 2>agent.log &
has_failed() { sleep 2; grep -q 'Could not fetch' agent.log; }
within 750 has_failed || fail "the agent still waits"
[ "$(wc -l <pieces)" -ge 20 ] || fail "the fetch has failed at once: $(grep 'Could not fetch' agent.log)"
[ ! -e /srv/app ] || fail "a part of the site was applied"
