# Creates a user and files of each kind with SELinux. The stand-ins imitate its version 3.8; `cargo xtask selinux` has the real one.
# Right: restorecon labels what is new, under its final name, except in a directory with a custom label. Its failure is a warning.
need ssh-keygen
mount -t tmpfs none /sys/fs; mkdir -p /sys/fs/selinux /etc/selinux; printf 1 >/sys/fs/selinux/enforce; echo SELINUX=enforcing >/etc/selinux/config
printf '#!/bin/sh\nshift 2; find "$@" >>/run/labelled\n' | install /dev/stdin /usr/sbin/restorecon
printf '#!/bin/sh\n[ "$3" != /srv/custom ] || echo "$3 has context a, should be b"\n' | install /dev/stdin /usr/sbin/matchpathcon
ssh-keygen -q -t ed25519 -N '' -f key
mkdir -p /srv/custom tree/app; touch /srv/old tree/app/run; tar czf app.tar.gz -C tree app
manifest <<END
- user: [ops: {authorized_keys: ['$(cat key.pub)']}]
- file: [/srv/a/b: {$FILE, content: a, parents: true}, /srv/old: {$FILE, content: a}, /srv/custom/a: {$FILE, content: a}]
- link: [/srv/link: {target: old}]
- archive: [/opt/app.tar.gz: {ensure: present, url: "file://$PWD/app.tar.gz", extract_parent: /srv, creates: /srv/app, owner: root, group: root}]
END
applies --undoable m.yaml
for path in /home/ops{,/.profile,/.ssh,/.ssh/authorized_keys} /srv/{a,a/b,link,app,app/run}; do
    grep -qxF "$path" /run/labelled || fail "$path keeps the label that it has inherited"
done
! grep -xE '/srv|/srv/old|/srv/custom.*|/etc/passwd|.*\.ccm/.*' /run/labelled || fail "too much was labelled"
: >/run/labelled; stable; has_text /run/labelled ''

rm /usr/sbin/restorecon /srv/link; applies
grep -q '/srv/link .*wrong SELinux labels' out.txt || fail "no warning without restorecon"
