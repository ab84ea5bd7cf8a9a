# A trial has a package, a refresh of a new file, and a script that is only in its tarball.
# Right: the first and the last are named before any change. A change that shows only later fails at its turn, and all is undone.
need systemctl
echo old >/srv/conf && mkdir site && printf '#!/bin/sh\n' >site/load.sh && chmod +x site/load.sh
manifest site/manifest.yaml <<'EOF'
- file:
    - /srv/conf: {ensure: present, content: "new\n"}
    - /srv/rules: {ensure: present, content: "new\n"}
- exec:
    - rules: {command: cat /srv/rules, refreshonly: true, subscribe: ["file#/srv/rules"]}
    - script: {command: ./load.sh, refreshonly: true, subscribe: ["file#/srv/conf"]}
    - both: {command: "true", refreshonly: true, subscribe: ["file#/srv/*"]}
- package: [{ccm-test-missing: {ensure: present}}]
EOF
tar czf site.tgz -C site .
ccm apply --confirm-within 10m site.tgz >out.txt 2>&1
[ $? = 1 ] && grep -q old /srv/conf || fail "the trial was not refused"
named=$(grep -o '^  [a-z]*#[a-z-]*' out.txt | xargs)
[ "$named" = "exec#script package#ccm-test-missing" ] || fail "named: $named"
exits 1 ccm confirm || fail "a refused trial can be confirmed"
ccm apply --noop --undoable site.tgz 2>&1 | grep 'cannot be undone' | grep -q package# || fail "a dry run marks nothing"
manifest <<'EOF'
- file: [{/srv/conf: {ensure: present, content: "new\n"}}]
- exec: [{touch /srv/late: {onlyif: grep -q new /srv/conf}}]
EOF
ccm apply --confirm-within 10m m.yaml >out.txt 2>&1
[ $? = 4 ] && grep -q old /srv/conf && [ ! -e /srv/late ] || fail "the late command was not refused: $(cat out.txt)"
