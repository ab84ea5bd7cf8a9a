# A machine is renamed by the commands of docs/fleet/mesh.md, gets a further revision, and is renamed back in the same way.
# Then the revisions of two names each set the other name. At last, a trial changes a name that was set by hand.
# Right: the agent follows each rename with one reload, does not loop, and always gets the next revision.
# Tier: slow
. "$LIB/signed-fleet.sh"
. "$LIB/timer.sh"
hold_timers
cp fleet.key site.key
sed -n '/^## Rename a machine/,/^## /{/^ccm /p}' /checkout/docs/fleet/mesh.md >recipe
[ "$(wc -l <recipe)" = 3 ] || fail "the recipe has changed: $(<recipe)"

lists() { local name; { echo machines:; for name; do echo "  $name: {manifest: board.yaml}"; done; } >mesh.yaml; }
# sets NAME TEXT [PROPERTY]: the manifest sets this host name, and writes TEXT into /srv/revision.
sets() { printf -- '- %s\n' "hostname: {name: $1, $3}" "file: {name: /srv/revision, ensure: present, content: $2}" | manifest board.yaml; }
# step NUMBER OLD NEW: runs that command of the recipe.
step() { local words; read -ra words < <(sed -n "$1{s/ old$/ $2/; s/ new$/ $3/; p}" recipe); ends 0 "${words[@]}"; }
renames() {
    lists "$1" "$2"; sets "$2" "to-$2"; step 1 "$@"; step 2 "$@"
    lists "$2"; step 3 "$@"
    [ "$(hostname)" = "$2" ] && current || fail "$1 to $2: $(hostname; cat status.txt)"
}
has() { [ "$(</srv/revision)" = "$1" ]; }
reloads() { [ "$(grep -c 'Using the new configuration' agent.log)" = "$1" ] || fail "not $1 reloads: $(<agent.log)"; }

server; lists a; sets a one; publishes; agent 'confirm_within: 6s'
renames a b
sets b two; publishes --wait 5m
has two || fail "the next revision has not arrived"
reloads 1
renames b a
reloads 2

# runs COUNT: publishes to a, and waits until that many runs have ended.
runs() {
    local total=$(($(applied) + $1))
    publishes --only a
    within 100 eval '(($(applied) >= total))' || fail "a run is missing: $(tail -n 3 agent.log)"
}
applied() { grep -c 'Applied the manifest' agent.log; }
lists a b; sets a back; publishes --only b
sets b forth; runs 3
has forth || fail "the agent has not come back to a: $(tail -n 3 agent.log)"
lists a; sets a corrected; publishes --prune --wait 5m
reloads 4

# Nothing is published for either name, so the trial cannot test the new one.
hostname by-hand; sets unknown three 'persist: false'; runs 1
has three || fail "the trial was undone: $(tail -n 3 agent.log)"
sets a four; publishes --wait 5m
reloads 4
