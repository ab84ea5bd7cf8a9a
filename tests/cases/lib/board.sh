# A BusyBox machine whose disk has no room for ccm. Source ssh.sh first.

# board: makes the machine, which `ssh board` reaches. Its files are in $BOARD. The service `gate` copies /etc/gate.conf
# to /run/gate when it starts, and adds a line to /run/starts.
BOARD=/opt/board
board() {
    need pgrep
    target board 2201
    busybox_system /opt/firmware
    "$LIB/copy-libraries.sh" /opt/laptop/ccm /opt/firmware
    mkdir /opt/{disk,board} && mount -t tmpfs -o size=1m none /opt/disk && mkdir /opt/disk/{upper,work}
    quietly mount -t overlay -o lowerdir=/opt/firmware,upperdir=/opt/disk/upper,workdir=/opt/disk/work none $BOARD
    mkdir -p $BOARD/{dev,proc,run,tmp,old,root,srv,usr/sbin,var/lib,etc/init.d}
    printf '%s\n' ::sysinit:/etc/init.d/rcS '::once:/bin/touch /run/booted' '::respawn:/bin/sleep 1000' >$BOARD/etc/inittab
    printf '%s\n' '#!/bin/sh' 'mount -t proc proc /proc; mount -t tmpfs none /tmp; mount -t tmpfs -o mode=755 none /run' \
        '/etc/init.d/S50gate start' >$BOARD/etc/init.d/rcS
    printf '%s\n' '#!/bin/sh' 'case $1 in' 'start|restart) cp /etc/gate.conf /run/gate; echo start >>/run/starts ;;' \
        'stop) rm /run/gate ;;' 'status) [ -e /run/gate ] || exit 3 ;;' 'esac' >$BOARD/etc/init.d/S50gate
    chmod +x $BOARD/etc/init.d/*; echo old >$BOARD/etc/gate.conf
    rm /opt/box/sh
    printf '%s\n' '#!/bin/sh' 'PATH=/usr/bin:/bin; exec nsenter -m -p -t "$(cat /opt/log/init)" /bin/sh "$@"' | install /dev/stdin /opt/box/sh
    # With this as --ssh, the login that would confirm a trial never comes.
    printf '#!/bin/sh\ncase "$*" in *"-S none"*) : >open; exec sleep 9999; esac\nexec ssh "$@"\n' | install /dev/stdin never
    power_on
}
# aboard SCRIPT: runs it on the machine, without ssh.
aboard() { /opt/box/sh -c "$1"; }
# power_on [COMMAND]: boots the machine. The command runs before its init.
power_on() {
    unshare --mount --pid --fork sh -ec "cd $BOARD; mount --rbind /dev dev; pivot_root . old; PATH=/bin; umount -l /old; ${1:-true}; exec /bin/init" >>console 2>&1 &
    power=$!
    within 10 pgrep -P $power >/opt/log/init && within 60 aboard 'test -e /run/booted' || fail "no boot: $(tail -3 console)"
}
power_off() { kill -KILL "$(cat /opt/log/init)"; wait $power 2>/dev/null; }
power_cut() { power_off; power_on "$@"; }
# open_trial [FLAG...]: applies m.yaml in a trial that nobody confirms.
open_trial() {
    rm -f open; ccm apply --host board --ssh ./never --confirm-within 1h "$@" m.yaml >out.txt 2>&1 &
    within 90 eval '[ -e open ] || [ ! -e /proc/$! ]' && [ -e open ] || fail "no trial: $(grep -im1 error out.txt)"
    kill -KILL $!; wait $! 2>/dev/null
    ls $BOARD/var/lib/ccm/journal/*.trial >/dev/null || fail "the trial is not open: $(cat out.txt)"
}
# GATE: resources that change the service.
GATE='- file: [/etc/gate.conf: {ensure: present, content: new}]
- service: [gate: {subscribe: [file#/etc/gate.conf]}]'
# gate_has TEXT: the service has started once since the boot, with that text.
gate_has() { [ "$(aboard 'cat /run/starts /run/gate' | xargs)" = "start $1" ] || fail "the service: $(aboard 'cat /run/starts /run/gate'), $(tail -3 console)"; }
has_no_hook() { [ -z "$(find $BOARD/var -name 'ccm-for-boot*'; grep undo $BOARD/etc/inittab)" ]; }
# view: all that is in /srv.
view() { (cd $BOARD && find srv -printf '%p %y %m %U:%G %l\n' -type f -exec md5sum {} + | sort); }
