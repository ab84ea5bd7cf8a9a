# A run of 40 new roles is killed in the 30th role, after its file and before its refresh. The refresh of the 20th role has failed.
# Right: after the next run, each subscriber has been refreshed exactly once, and no record stays.
# Tier: slow
mkdir role
manifest role/manifest.yaml <<'EOF'
- file: ["/srv/{{ Data.n }}.{{ Item }}": {ensure: present, each: [a, b]}]
- exec:
    - defaults: {provider: shell}
    - kill -9 $PPID: {onlyif: "[ {{ Data.n }} = 30 ] && mkdir /srv/killed"}
    - reload:
        command: "{ [ {{ Data.n }} != 20 ] || [ -e /srv/killed ]; } && echo {{ Data.n }} >>/srv/ran"
        refreshonly: true
        subscribe: ["file#*"]
EOF
manifest <<'EOF'
- file: [/srv/old: {ensure: present}]
- apply: [role: {each: "{{ 1..40 }}", data: {n: "{{ Item }}"}}]
- exec:
    - defaults: {provider: shell, refreshonly: true}
    - echo 41 >>/srv/ran: {subscribe: ["file#/srv/2.a"]}
    - echo 42 >>/srv/ran: {subscribe: ["file#/srv/25.b"]}
    - echo needless >>/srv/ran: {subscribe: ["file#/srv/old"]}
EOF
touch /srv/old
ends 137 ccm apply m.yaml
[ "$(wc -l </srv/ran)" = 28 ] || fail "setup: the first run has refreshed $(xargs </srv/ran)"
applies
[ "$(sort -n /srv/ran | xargs)" = "$(seq 42 | xargs)" ] || fail "refreshed: $(xargs </srv/ran)"
[ -z "$(ls /var/lib/ccm/pending)" ] || fail "a record stays"
stable

# If all roles subscribe to one alias, a few refreshes may be repeated, but none is lost.
rm -r /srv/{[0-9]*,killed,ran}
sed -i 's/each: \[a, b\]/each: [a, b], alias: config/; s/file#\*/file#config/' role/manifest.yaml
ends 137 ccm apply m.yaml
applies
[ "$(sort -nu /srv/ran | xargs)" = "$(seq 42 | xargs)" ] && [ "$(wc -l </srv/ran)" -le 46 ] || fail "refreshed: $(xargs </srv/ran)"
[ -z "$(ls /var/lib/ccm/pending)" ] || fail "a record stays"
