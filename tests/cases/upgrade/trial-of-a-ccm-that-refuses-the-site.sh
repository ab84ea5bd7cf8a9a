# An agent of 0.9.0 tries a revision that upgrades ccm. The new ccm finds a mistake in that revision.
# Right: the trial is undone. Once the mistake is corrected, the new ccm is installed.
# Tier: system
need ccm-0.9.0 busybox
mkdir -p www /etc/choria/ccm /srv/bin
cp "$(command -v ccm)" /srv/new; cp "$(command -v ccm-0.9.0)" /srv/bin/ccm
echo 'max_size: 900M' >/etc/choria/ccm/undo.yaml
publish() {
    manifest www/m.yaml <<END
- file: {name: /srv/notes, content: empty, $1: false}
- file: {name: /srv/bin/ccm, source: /srv/new, mode: "0755", validate: "% agent --check"}
END
}
publish force
quietly busybox httpd -p 127.0.0.1:8000 -h www; listens 8000
printf 'manifests: [http://127.0.0.1:8000/m.yaml]\nconfirm_within: 1h\n' >/etc/choria/ccm/agent.yaml
/srv/bin/ccm agent 2>agent.log &
is() { ccm history | grep -qE "^$1 .* $2 "; }
within 60 is 1 undone || fail "not undone: $(tail -n 2 agent.log)"
grep -q 'refuses the cached manifest.*force-false' agent.log || fail "no reason: $(tail -n 2 agent.log)"
cmp -s "$(command -v ccm-0.9.0)" /srv/bin/ccm || fail "the old ccm is gone"
publish replace; touch -d '+1 minute' www/m.yaml; /srv/bin/ccm agent run >out.txt 2>&1
within 60 cmp -s /srv/new /srv/bin/ccm || fail "not upgraded: $(tail -n 2 agent.log)"
