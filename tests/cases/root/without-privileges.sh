# A user who is not root builds an image in a folder: first plainly, then with unshare -r.
# Right: the first call says what to do and writes nothing. The second one works.
# Evidence: unshare(1), user_namespaces(7)
need busybox setpriv unshare
busybox_system disk
echo hello >motd
manifest <<'EOF'
- file: [{/etc/motd: {ensure: present, source: motd, owner: root, group: root, mode: "0644"}}]
- exec: [{mark: {provider: shell, command: "id -u >/etc/mark", creates: /etc/mark}}]
EOF
chown -R 4711:4711 disk
as_user() { setpriv --reuid 4711 --regid 4711 --clear-groups env HOME=/nonexistent "$@"; }
files() { find disk -printf '%p %C@\n'; }
before=$(files)
as_user ccm apply --root disk m.yaml >out.txt 2>&1
[ $? = 1 ] && grep -q 'sudo.*unshare -r.*chroot' out.txt || fail "no clear refusal: $(cat out.txt)"
[ "$(files)" = "$before" ] || fail "the refused run has written something"
as_user unshare -r true || { echo "needs user namespaces"; exit 77; }
# A user gets a new /proc only where one is fully visible, as it is outside of a container.
as_user unshare -r ccm apply --root disk m.yaml >out.txt 2>&1
[ $? = 1 ] && grep -q 'cannot mount /proc.*privileged container.*chroot' out.txt || fail "with a covered /proc: $(cat out.txt)"
mkdir /run/whole && mount -t proc proc /run/whole
as_user unshare -r ccm apply --root disk m.yaml >out.txt 2>&1 || fail "with unshare -r: $(cat out.txt)"
[ "$(cat disk/etc/{motd,mark} | xargs)" = "hello 0" ] || fail "the disk was not configured"
[ ! -e disk/proc ] || fail "a mount point stays"
