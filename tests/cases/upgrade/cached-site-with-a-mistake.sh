# An agent of 0.9.0 has cached a site with a mistake, of which it only warns. Then ccm is upgraded.
# Right: only that resource fails, the others are still repaired, and a corrected revision arrives.
# Tier: system
need ccm-0.9.0 busybox
mkdir -p www /etc/choria/ccm
publish() {
    manifest new.yaml <<END
- file: {name: /srv/before, content: x}
- file: {name: /srv/notes, content: empty, $1: false}
- file: {name: /srv/port, content: "{{ Data.$2 ?? 80 }}"}
- file: {name: /srv/after, content: x}
END
    echo 'data: {port: 8080}' >>new.yaml; mv new.yaml www/m.yaml
}
publish force prot
quietly busybox httpd -p 127.0.0.1:8000 -h www; listens 8000
echo 'manifests: [http://127.0.0.1:8000/m.yaml]' >/etc/choria/ccm/agent.yaml
ccm-0.9.0 agent 2>old.log & old=$!
within 30 test -e /srv/after || fail "setup: $(tail -n 2 old.log)"
kill $old; wait $old
rm /srv/before /srv/after; echo edited >/srv/notes; echo 8081 >/srv/port
ccm agent 2>new.log &
within 30 test -e /srv/after || fail "the other resources are not repaired: $(tail -n 2 new.log)"
has_text /srv/before x; has_text /srv/notes edited; has_text /srv/port 8081
ends 4 ccm agent run
ccm agent status | grep -q 'State: failed' || fail "the state is not failed"
publish replace port; touch -d '+1 minute' www/m.yaml
ends 0 ccm agent run; has_text /srv/notes edited; has_text /srv/port 8080
