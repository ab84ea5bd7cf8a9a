# After a small change, the upgrade of a program of 30 MB fails and is undone.
# Right: the small change can still be undone.
# Tier: slow
echo old >/srv/conf; head -c 30M /dev/urandom >/srv/app
manifest <<<'- file: [/srv/conf: {ensure: present, content: new}]'; applies m.yaml --undoable
manifest <<<$'- file: [/srv/app: {ensure: present, content: new}]\n- exec: [/bin/false: {undo: "true"}]'
ends 4 ccm apply m.yaml --undo-on-failure
ends 0 ccm undo; [ "$(cat /srv/conf)" = old ] || fail "the small change stays"
