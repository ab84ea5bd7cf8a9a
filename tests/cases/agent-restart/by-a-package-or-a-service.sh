# On trial, the script of a package restarts the agent and waits for that. Then a `service` does, in units that end all their processes.
# Right: the package is installed, and the new agent confirms each trial.
# Tier: slow
. "$LIB/agent-service.sh"
. "$LIB/timer.sh"
empty_apt; mkdir -p tool/DEBIAN
printf '#!/bin/sh\nset -e\nsystemctl restart keeper.service\n' >tool/DEBIAN/postinst; chmod 755 tool/DEBIAN/postinst
deb main tool 1; publish main; quietly apt-get update
hold_timers
boot_systemd; configure 'confirm_within: 15s'; under_systemd process
# once <<END: these resources restart the agent once.
once() {
    : >starts; : >agent.log; rm -f rest
    { cat; echo '- file: {name: /case/rest, ensure: present, content: done}'; } | manifest www/m.yaml
    ccm agent run >/dev/null 2>&1
    within 30 has_restarted 1 || fail "no restart: $(tail -5 agent.log)"
    state good; ends 0 ccm agent run
    [ "$(wc -l <starts)" = 1 ] && ! grep -E 'was undone|interrupted' agent.log || fail "$(wc -l <starts) starts: $(tail -5 agent.log)"
}
once <<<'- package: {name: tool, ensure: present}'
installed tool || fail "the package is not configured"
for mode in control-group mixed; do
    under_systemd $mode
    once <<END
- file: {name: /srv/conf, ensure: present, content: $mode}
- service: {name: keeper, subscribe: ["file#/srv/conf"]}
END
done
