# A relative cwd comes from private data, and the program of the undo is missing there.
# Right: the error hides the directory.
mkdir hunter2secret
echo 'data: {directory: ./hunter2secret/}' >private.yaml; chmod 600 private.yaml
manifest <<'EOF'
- exec: [{touch made: {cwd: "{{ Data.directory }}", undo: ./missing}}]
EOF
applies --undoable --hiera private.yaml m.yaml
ends 4 ccm undo
grep -q 'no such file in .*REDACTED' out.txt || fail "not hidden: $(cat out.txt)"
exits 1 grep -q hunter2secret out.txt || fail "shown: $(cat out.txt)"
