# A machine does not come back after a run. The user takes that run back from a rescue system.
# Right: history and undo work with --root, also for the links of a service. A trial is refused there.
mkdir -p /srv/disk/{bin,etc,sbin,lib/systemd/system} && cd /srv/disk || exit
echo old >etc/conf && printf '[Install]\nWantedBy=multi-user.target\n' >lib/systemd/system/web.service
echo root:x:0:0::/root:/bin/sh >etc/passwd && echo root:x:0: >etc/group
touch etc/.pwd.lock lib/systemd/systemd && install /dev/null bin/systemctl && ln -s /lib/systemd/systemd sbin/init
cd /case || exit
manifest <<'EOF'
- file: [{/etc/conf: {ensure: present, content: "new\n"}}]
- user: [{ann: {}}]
- service: [{web: {enable: true}}]
EOF
tree() { find /srv/disk -path /srv/disk/var -prune -o -printf '%p %y %m %l\n' -type f -exec cksum {} + | sort; }
tree >before
exits 1 ccm apply --root /srv/disk --confirm-within 10m m.yaml || fail "a trial on a disk is accepted"
applies --root /srv/disk --undoable m.yaml
ccm history --root /srv/disk | grep -q ' kept  */case/m.yaml' || fail "history: $(ccm history --root /srv/disk)"
exits 1 ccm undo || fail "the rescue system has the journal"
ccm undo --root /srv/disk || fail "undo exits $?"
tree | diff before - >out.txt || fail "not as before: $(cat out.txt)"
