# A site is named by a relative path, and its commands run in its folder. The undo starts in another directory.
# Right: the commands of the undo run where those of the run did, also for a nested manifest and in a trial.
. "$LIB/timer.sh"
mkdir -p site/app site/role here elsewhere/site/app elsewhere/here releases/{1,shared}
ln -s releases/1 current
manifest site/role/manifest.yaml <<'EOF'
- exec: [{nested: {in_folder: true, command: touch made, undo: rm -f made}}]
EOF
manifest site/manifest.yaml <<'EOF'
- exec:
    - folder: {in_folder: true, command: touch made, undo: rm -f made}
    - beside: {cwd: app, command: touch made, undo: rm -f made}
    - caller: {cwd: here, command: touch made, undo: rm -f made}
    - linked: {cwd: current/../shared, command: touch made, undo: rm -f made}
- apply: [{role/manifest.yaml: {}}]
EOF
ours=({site,site/app,site/role,here,releases/shared}/made) others=(/made elsewhere/{site,site/app,here}/made)
touch "${others[@]}"
applies --undoable site
for file in "${ours[@]}"; do [ -e "$file" ] || fail "$file was not made"; done
ends 0 env -C elsewhere ccm undo
for file in "${others[@]}"; do [ -e "$file" ] || fail "the undo has removed $file"; done
for file in "${ours[@]}"; do [ ! -e "$file" ] || fail "the undo has left $file"; done

manifest <<'EOF'
- exec: [{above: {cwd: ./../here/, command: touch made, undo: mv made undone}}]
EOF
mkdir gone; ends 0 env -C gone ccm apply --undoable ../m.yaml; rmdir gone
ends 0 ccm undo
[ -e here/undone ] || fail "the undo needs the directory in which ccm was called"

echo old >/srv/conf
printf '#!/bin/sh\ncat /srv/conf >>/srv/loaded\n' >reload.sh; chmod +x reload.sh
manifest <<'EOF'
- file: [{/srv/conf: {ensure: present, content: "new\n"}}]
- exec: [{./reload.sh: {refreshonly: true, subscribe: ["file#/srv/conf"]}}]
EOF
hold_timers; applies --confirm-within 2s m.yaml; release_timers
within 20 grep -qx old /srv/loaded || fail "not reloaded: $(ccm history)"
[ "$(xargs </srv/loaded)" = "new old" ] || fail "loaded: $(cat /srv/loaded)"
