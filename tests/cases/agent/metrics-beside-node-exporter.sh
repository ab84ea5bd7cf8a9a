# A machine runs node_exporter on its port 9100, and the agent gets the manual's `monitor_port`.
# Right: that port has the agent's metrics.
need busybox curl
echo 'node_load1 0' >metrics; quietly busybox httpd -p 127.0.0.1:9100
line=$(grep -om1 'monitor_port: [0-9]*' /checkout/docs/fleet/agent.md)
manifest <<<'- file: [/srv/motd: {ensure: present, content: a}]'
printf '%s\n' 'manifests: [/case/m.yaml]' "$line" >agent.yaml
ccm agent --config agent.yaml 2>agent.log &
within 30 test -e /srv/motd || fail "nothing is applied: $(cat agent.log)"
curl -s "127.0.0.1:${line#* }/metrics" | grep -q '^choria_ccm_agent_manifest_noop.* 0$' || fail "the agent does not answer: $(cat agent.log)"
