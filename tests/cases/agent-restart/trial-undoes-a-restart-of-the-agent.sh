# Under systemd and with confirm_within, a harmless revision restarts the agent, as every upgrade of ccm does.
# systemctl ends half a second late here, as on a slow or busy machine.
# Right: the new agent confirms the revision.
# Evidence: https://github.com/saltstack/salt/issues/39652
# Tier: slow
. "$LIB/systemd.sh"
. "$LIB/timer.sh"
need busybox
boot_systemd
mv /usr/bin/systemctl /usr/lib/systemctl
printf '#!/bin/sh\n/usr/lib/systemctl "$@"; code=$?\ncase "$*" in *restart*) trap "" TERM; sleep 0.5 ;; esac\nexit $code\n' >/usr/bin/systemctl
chmod +x /usr/bin/systemctl
unit ccm-agent.service '[Service]' Type=notify 'ExecStart=/usr/local/bin/ccm agent' KillMode=process Restart=always StandardError=append:/case/agent.log
mkdir -p www /etc/choria/ccm
busybox httpd -p 127.0.0.1:8080 -h www
printf 'manifests: [http://127.0.0.1:8080/m.yaml]\nconfirm_within: 20s\n' >/etc/choria/ccm/agent.yaml
manifest www/m.yaml <<EOF
- file: {name: /etc/default/ccm-agent, ensure: present, content: "TZ=UTC\n"}
- service: {name: ccm-agent, ensure: running, subscribe: ["file#/etc/default/ccm-agent"]}
EOF
hold_timers
systemctl start ccm-agent
is_decided() { grep -q 'revision was undone' agent.log || ccm agent status 2>&1 | grep -q 'State: good'; }
within 60 is_decided || fail "no decision: $(tail -1 agent.log)"
! grep -q 'revision was undone' agent.log && [ -e /etc/default/ccm-agent ] || fail "$(grep -om1 'The new revision was undone.*' agent.log)"
ends 0 ccm history; grep -q '^1 .* kept ' out.txt || fail "$(cat out.txt)"
[ "$(grep -c 'Starting agent' agent.log)" = 2 ] || fail "$(cat agent.log)"
