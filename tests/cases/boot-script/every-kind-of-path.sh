# A role changes paths of every kind, with odd names. The script is killed after each of its commands, and runs again.
# Right: all is as before, and no name is run as a command.
# Tier: slow
. "$LIB/ssh.sh"
. "$LIB/board.sh"
board
(cd $BOARD/srv || exit
mkdir -p tree/sub was-folder folder; chmod 2750 tree/sub; chown 7:8 tree/sub
for name in $'tree/line\nbreak\n' 'tree/sub/$(touch ran) `touch ran` * \n' "-rf it's \"x\" " was-file mode; do echo "$name" >"./$name"; done
: >empty; head -c 70000 /dev/urandom >secret; chown 5:6 secret; chmod 4700 secret
ln -s -- $'-odd\n' link; chown -h 5:6 link)
view >before
manifest role.yaml <<'END'
- link: [/srv/link: {target: folder}]
- file:
    - /srv/tree: {ensure: directory, mode: "0700"}
    - /srv/secret: {ensure: present, content: new, owner: root, mode: "0644"}
    - /srv/empty: {ensure: present, content: new}
    - /srv/mode: {ensure: present, mode: "0600", owner: "9"}
    - "/srv/-rf it's \"x\" ": {ensure: present, content: new}
    - /srv/new/file: {ensure: present, content: new, parents: true}
    - /srv/was-file: {ensure: absent}
    - /srv/was-folder: {ensure: absent}
    - /tmp/in-ram: {ensure: present, content: new}
END
manifest <<'END'
- apply: [role.yaml: {}]
- file:
    - /srv/tree: {ensure: absent, force: true}
    - /srv/was-file: {ensure: directory}
    - /srv/was-folder: {ensure: present, content: new}
END
open_trial
exits 1 cmp -s before <(view) || fail "setup: nothing has changed"
kill -KILL "$(pgrep -f 'undo --watch')"; aboard 'rm /run/ccm-trial'
for name in chown chmod ln mkdir mv rm rmdir; do
    echo "$name() { command $name" '"$@" || return; [ $((left -= 1)) -ge 0 ] || kill -KILL $$; }'
done >$BOARD/killers
tasks() { echo $BOARD/var/lib/ccm/ccm-for-boot.d/*; }
kills=0 left=0 due=$(tasks)
until aboard "left=$left sh -c '. /killers; . \$0' /var/lib/ccm/ccm-for-boot; exit" >>console 2>&1; do
    ((kills++, left++))
    [ "$due" = "$(tasks)" ] || left=2 due=$(tasks)
done
[ $kills -gt 50 ] || fail "setup: only $kills kills"
view | diff before - || fail "not restored: $(tail -3 console)"
[ -z "$(find $BOARD/ -name ran -o -name 'displaced-*' -o -name '1844*')" ] || fail "left: $(ls -R $BOARD/var/lib/ccm)"
