# Runs in the machine. sshd and restorecon judge what ccm has created.
fail() { echo "$*"; exit 1; }
[ "$(getenforce)" = Enforcing ] || fail "SELinux does not enforce"
mkdir -p /srv/custom tree/www; touch tree/www/index.html; tar czf site.tar.gz -C tree www
chcon -t etc_t /srv/custom
cat >m.yaml <<END
ccm:
  resources:
    - user: [ops: {authorized_keys: ['$(cat .ssh/id_ed25519.pub)']}]
    - file: [/var/www: {ensure: directory}, /srv/custom/new: {ensure: present, content: a}]
    - archive: [/opt/site.tar.gz: {ensure: present, url: "file://$PWD/site.tar.gz", extract_parent: /srv, creates: /srv/www, owner: root, group: root}]
END
ccm apply --undoable m.yaml
ls -dZ /home/ops /home/ops/.ssh/* /var/www /srv/*/*
ssh ops@127.0.0.1 id || fail "the new user cannot log in"
wrong=$(restorecon -Rnv /home /var/www /srv/www /etc/passwd* /etc/*shadow* /etc/group*)
[ -z "$wrong" ] || fail "$wrong"
stat -c %C /srv/custom/new | grep -q :etc_t || fail "the custom label is not inherited"

# This shows that the login depends on the labels.
chcon -R -t home_root_t /home/ops
! ssh ops@127.0.0.1 true || fail "sshd accepts a key with the inherited label"
echo "== passed"
