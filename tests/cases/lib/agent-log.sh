# An agent for the files of examples/agent, which start /usr/bin/ccm.
EXAMPLES=/checkout/examples/agent
cp /usr/local/bin/ccm /usr/bin/ccm
mkdir -p /etc/choria/ccm
manifest /etc/choria/ccm/site.yaml <<<'- file: {name: /srv/motd, ensure: present}'
echo 'manifests: [/etc/choria/ccm/site.yaml]' >/etc/choria/ccm/agent.yaml
# logs_to FILE: waits for the line about a run.
logs_to() { within 30 grep -qs 'Applied the manifest' "$1" || fail "$1 lacks the run: $(tail -n 3 "$1" /var/log/ccm-agent.log)"; }
# system_log: BusyBox's syslogd, which writes ./messages. Its process is $syslogd.
system_log() {
    busybox syslogd -n -O /case/messages & syslogd=$!
    within 30 test -S /dev/log || fail "setup: no system log"
}
