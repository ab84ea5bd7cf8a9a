# Makes ccm print its JSON and its metrics into /printed. Runs in the machine that store.sh has left.
mkdir /printed
mkdir -p /etc/config /etc/init.d /etc/rc2.d
echo "config interface 'lan'" >/etc/config/network
printf '#!/bin/sh\ncase $1 in status) echo running ;; esac\n' | tee /etc/init.d/rcS >/etc/init.d/web
chmod +x /etc/init.d/*
tar -czf /tmp/a.tar.gz templates

# reply NAME TYPE PROPERTIES [FLAGS...]: an event, with the state of the resource.
reply() {
    printf 'protocol: io.choria.ccm.v1.resource.ensure.request\ntype: %s\nproperties: {%s}\n' "$2" "$3" |
        ccm ensure api piped "${@:4}" >"/printed/$1.json"
}
of_type() { reply "$1" "$@"; }
of_type archive 'name: /srv/a.tar.gz, ensure: present, url: "file:///tmp/a.tar.gz", owner: root, group: root,
    extract_parent: /srv/a, creates: /srv/a/templates'
of_type cron 'name: tidy, schedule: "1 2 * * *", command: /bin/true'
of_type exec 'name: /bin/true, alias: a, health_checks: [command: /bin/echo OK]'
of_type file 'name: /srv/f, ensure: present, content: a, owner: root, group: root, mode: "0644"'
of_type group 'name: staff'
of_type hostname 'name: gw'
of_type line 'name: /srv/f, line: b'
of_type link 'name: /srv/l, target: f'
of_type mount 'name: /srv/www, ensure: present, device: LABEL=data, fstype: ext4'
of_type package 'name: tree, ensure: present, provider: opkg'
of_type scaffold 'name: /srv/more, ensure: present, source: /srv/templates'
of_type service 'name: web, ensure: running, provider: sysv'
of_type sysctl 'name: net.ipv4.ip_forward, value: "1"'
of_type timezone 'name: UTC'
of_type uci 'name: network.lan.proto, value: dhcp'
of_type user 'name: ann, groups: [staff], comment: Ann'
without_kernel of_type module 'name: tun'
reply failed exec 'name: /bin/false'
reply noop exec 'name: /bin/true' --noop
reply unmet exec 'name: /bin/true, require: ["exec#/bin/false"]' --session session
reply refused none 'name: a'
ccm status file /srv/f --json >/printed/status.json

start_nats
ccm registration query --json >/printed/registration-query.json
ccm registration watch --json >/printed/registration-watch.json &
soon test -s /printed/registration-watch.json
ccm registration rm --force --cluster c --protocol http --service web --address 192.0.2.1 --port 80
soon grep -qi remove /printed/registration-watch.json

for order in apply fetch; do ccm agent work <$order.order | sed -n 1p; done >/printed/worker.json

# An agent that meets every outcome. Its web server is down.
manifest outcomes.yaml <<'M'
- exec: {name: /bin/true}
- exec: {name: /bin/false}
- exec: {name: /bin/true refreshed, refreshonly: true, subscribe: ["exec#/bin/true"]}
- exec: {name: /bin/true unmet, require: ["exec#/bin/false"]}
- exec: {name: /bin/true skipped, control: {if: "false"}}
- exec: {name: /bin/true stable, creates: /srv}
- exec: {name: /bin/true critical, health_checks: [command: /bin/grep a /none]}
- apply: {name: www/true.yaml, noop: true}
M
sed -i 's|\[.*,|[/srv/outcomes.yaml, /srv/none.yaml,|' /etc/choria/ccm/agent.yaml
printf 'health_check_interval: 1s\nlog_format: json\n' >>/etc/choria/ccm/agent.yaml
ccm agent 2>/tmp/agent.log &
metrics() { { printf 'GET /metrics HTTP/1.1\r\n\r\n' >&3; cat <&3; } 3<>/dev/tcp/127.0.0.1/9100; }
is_measured() { metrics | grep -q "^choria_ccm_$1"; }
is_idle() { ccm agent status --json >/printed/agent-status.json && ! grep -q '"running"' /printed/agent-status.json; }
soon listens 9100
for name in healthcheck_remediations manifest_fetch_error data_resolve_error 'apply_duration.*m.yaml'; do
    soon is_measured "agent_$name"
done
metrics | grep -E '^(# TYPE|choria)' | sed -E 's/="[^"]*"//g; s/ [0-9.e-]+$//' | sort -u >/printed/metrics.txt
soon is_idle
for message in Starting Applied 'Could not fetch' 'false failed'; do grep -m1 "$message" /tmp/agent.log; done >/printed/agent-log.json

# A revision that is undone, while the bucket for the reports is missing.
kill $! && wait $!
manifest outcomes.yaml <<<'- exec: {name: /bin/true}'
printf 'manifests: [/srv/outcomes.yaml]\nundo_on_failure: true\nreport: kv://NONE\nmonitor_port: 9100\n' >/etc/choria/ccm/agent.yaml
ccm agent 2>/tmp/agent.log &
soon says 'State: good' ccm agent status
ccm agent run --json >/printed/agent-run.json
manifest outcomes.yaml <<<'- exec: {name: /bin/false}'
ends 4 ccm agent run
for name in manifest_undone report_error; do soon is_measured "agent_$name"; done
metrics | grep -E '^(# TYPE|choria)' | sed -E 's/="[^"]*"//g; s/ [0-9.e-]+$//' | sort -u >/printed/metrics-of-trials.txt
ccm agent pause new modem
soon says 'new modem' ccm agent status
ccm agent status --json >/printed/agent-paused.json
kill $! && wait $!

# Runs, their journals, and checks.
ccm ensure --undoable file /srv/f --content other
ccm bundle status --json >/printed/bundle-status.json
ccm history --json >/printed/history.json
for state in undone kept; do
    ccm history "$(ccm history | grep -E "^[0-9].* $state " | tail -1 | cut -d' ' -f1)" --json >/printed/history-$state.json
done
manifest run.yaml <<'M'
- file: {name: /srv/f, ensure: present, content: "{{ Facts.host.info.hostname }}"}
- exec: {name: /bin/false}
M
ends 4 ccm apply run.yaml --format json >/printed/apply.json
for name in dropped kept; do
    manifest retire.yaml <<<"- file: {name: /srv/$name, content: x}"
    echo '  retire: {site: printed}' >>retire.yaml
    ccm apply retire.yaml --format json >/printed/apply-with-a-retirement.json
done
ccm check run.yaml --json >/printed/check.json
ccm check --since run.yaml outcomes.yaml --json >/printed/check-since.json
echo '    - file: {name: /srv/g, ensure: present, content: "{{ uper(1) }}"}' >>run.yaml
ends 1 ccm check run.yaml --json >/printed/check-with-a-mistake.json

# The status of a fleet: a machine that has failed, and one that has not reported.
mkdir -p modules/bad
echo 'resources: [exec: {name: /bin/false}]' >modules/bad/module.yaml
echo 'machines: {gw: {modules: [bad]}, nas: {modules: [bad]}}' >mesh.yaml
ccm mesh publish OTHER
ends 4 ccm apply obj://OTHER/gw --report-to kv://OTHER_STATUS
ends 1 ccm mesh status OTHER --json >/printed/mesh-status.json
