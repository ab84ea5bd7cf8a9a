# Applies ten and a hundred new roles, each with three files and a refresh.
# Right: the hundred take at most twelve times the instructions of the ten.
# Tier: system
need valgrind
mkdir role
manifest role/manifest.yaml <<'EOF'
- file: ["/srv/r{{ Data.n }}{{ Item }}": {ensure: present, each: [a, b, c]}]
- exec: [reload: {command: /bin/true, refreshonly: true, subscribe: ["file#*"]}]
EOF
# count ROLES: sets $instructions.
count() {
    rm -rf /srv/r* /var/lib/ccm
    for n in $(seq "$1"); do echo "- apply: [role: {data: {n: $n}}]"; done | manifest
    ends 0 valgrind --tool=callgrind --callgrind-out-file=/dev/null ccm apply m.yaml
    grep -qE "Changed Resources: *$(($1 * 5))$" out.txt || fail "not all changed: $(grep Changed out.txt)"
    instructions=$(sed -n 's/.*Collected : //p' out.txt | sort -n | tail -1)
}
count 10 && ten=$instructions && count 100
echo "10 roles take $ten instructions, and 100 roles $instructions"
[ "$instructions" -le $((ten * 12)) ]
