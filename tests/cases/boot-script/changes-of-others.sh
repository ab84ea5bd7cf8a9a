# During a trial, somebody edits one of its files, and replaces a directory by a symlink. A saved file is damaged. The root boots read-only.
# Right: the edit is backed up, the symlink is not followed, the rest is restored, and the next ccm names what is not.
# Tier: slow
. "$LIB/ssh.sh"
. "$LIB/board.sh"
board
mkdir $BOARD/srv/{home,other}; echo old | tee $BOARD/srv/{home/a,other/b} >/dev/null; echo SAVED >$BOARD/srv/damaged
manifest <<END
- file: [defaults: {ensure: present, content: new}, /srv/home/a: {}, /srv/home/b: {}, /srv/damaged: {}]
$GATE
END
open_trial; power_off
sed -i s/SAVED/WRONG/ $BOARD/var/lib/ccm/journal/1.trial
sleep 1.1; echo edited >$BOARD/etc/gate.conf
rm -r $BOARD/srv/home; ln -s other $BOARD/srv/home
power_on 'mount -o remount,ro none /'; gate_has old
aboard 'grep -q " / overlay ro" /proc/mounts && mount -o remount,rw /' || fail "the root stays writable"
has_text $BOARD/var/lib/ccm/displaced-1/etc/gate.conf edited; has_text $BOARD/srv/damaged new
[ "$(ls $BOARD/srv/other)" = b ] || fail "the symlink is followed"
echo later >$BOARD/etc/gate.conf
ends 4 ccm undo --host board --force
says '/srv/home/a cannot be restored'; says 'journal is damaged'; says /var/lib/ccm/displaced-1
has_text $BOARD/etc/gate.conf later
