# The `undo` command of a failed run kills ccm each time.
# Right: after three attempts ccm restores only the files, and runs work again. `ccm undo --again` does the rest.
echo old >/srv/a
manifest <<'EOF'
- file: [{/srv/a: {ensure: present, content: "new\n"}}]
- exec: [{fails: {provider: shell, command: "false", undo: "echo >>/case/attempts; [ -e /case/repaired ] || kill -KILL $PPID"}}]
EOF
has_no_watcher() { ! grep -qsa 'undo.--watc[h]' /proc/[0-9]*/cmdline; }
attempts() { [ "$(wc -l <attempts)" = "$1" ] || fail "$(wc -l <attempts) attempts, not $1"; }
ends 137 ccm apply --undo-on-failure m.yaml
within 30 has_no_watcher; attempts 2
ends 137 ccm ensure exec /bin/true
ends 0 ccm ensure exec /bin/true
attempts 3
grep -q 'only files were restored' out.txt && grep -q old /srv/a || fail "the files are not back: $(cat out.txt)"
ends 0 ccm history
grep -q 'undone in part: a resource has failed' out.txt || fail "history: $(cat out.txt)"
touch repaired
ends 0 ccm undo --again
attempts 4
ends 1 ccm undo --again
