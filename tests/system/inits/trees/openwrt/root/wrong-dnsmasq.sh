#!/bin/sh
# dnsmasq gets an option that it does not know, and procd still reports a successful restart.
# Right: the failure has the daemon's message, and no line from before the restart.
set -ex
cp /etc/dnsmasq.conf /tmp/dnsmasq.good
cat >/tmp/wrong.yaml <<'END'
ccm:
  resources:
    - file: [/etc/dnsmasq.conf: {ensure: present, mode: "0644", source: /tmp/dnsmasq.new}]
    - service: [dnsmasq: {subscribe: ["file#/etc/dnsmasq.conf"]}]
END
echo no-such-option >/tmp/dnsmasq.new
logger -t dnsmasq an older line
ccm apply /tmp/wrong.yaml >/tmp/said 2>&1 || echo "exit $?" >>/tmp/said
cat /tmp/said
grep -qx 'exit 4' /tmp/said
grep -q 'bad option at line 1 of /etc/dnsmasq.conf' /tmp/said
[ "$(grep -c 'an older line' /tmp/said)" = 0 ]
mv /tmp/dnsmasq.good /tmp/dnsmasq.new
ccm apply /tmp/wrong.yaml
