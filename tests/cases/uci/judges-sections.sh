# Makes the same changes with ccm and with uci, and then leaves a `uci set` uncommitted.
# Right: uci reads the same from both files, ccm is stable after a commit, and fails for the staged change.
need uci
mkdir -p /etc/config
printf '# Ping\nconfig rule\n\toption name\t\tAllow-Ping\n\nconfig rule\n\toption name "A.b"\n\toption proto udp # old\n' | tee /etc/config/theirs >/etc/config/ours
odd="it's \"x\" \\ # ; \$(y) é"
cat >m.yaml <<'M'
ccm:
  resources:
    - uci:
        - "ours.@rule[name=Allow-Ping]": {ensure: absent}
        - "ours.@rule[name=A.b]": {options: {proto: null, enabled: false, icmp: [a b, c]}}
        - "ours.@host[name={{ Facts.odd }}]": {options: {note: "{{ Facts.odd }}"}}
M
applies m.yaml --fact "odd=$odd"
uci delete theirs.@rule[0]; uci delete theirs.@rule[0].proto; uci set theirs.@rule[0].enabled=0
uci add_list theirs.@rule[0].icmp='a b'; uci add_list theirs.@rule[0].icmp=c
uci add theirs host >/dev/null; uci set theirs.@host[0].name="$odd"; uci set theirs.@host[0].note="$odd"; uci commit theirs
diff <(uci export ours | tail -n +2) <(uci export theirs | tail -n +2) || fail "uci reads something else"
uci set ours.@rule[0].enabled=1
refuses 4 'not committed' m.yaml --fact "odd=$odd"; grep -qE 'Failed Resources: *1$' out.txt || fail "staged: $(cat out.txt)"
uci revert ours; uci set ours.@rule[0].other=1; uci commit ours
stable m.yaml --fact "odd=$odd"; ! grep -q 'not committed' out.txt || fail "warns after the commit"
