# Gives two files with an ACL to another user: one of root, and one of a user with a `mode` for the group.
# Right: root's ACL stays, and the other file gets that mode.
need setfacl
groupadd team; useradd -g team app; useradd -g team other; useradd heir
install -m 600 <(echo a) /srv/a; quietly setfacl -m u:daemon:r /srv/a
install -m 600 -o app -g team <(echo b) /srv/b; quietly setfacl -m u:daemon:r /srv/b
manifest <<<'- file: [/srv/a: {ensure: present, owner: heir}, /srv/b: {ensure: present, owner: heir, mode: "0640"}]'
applies; stable; has_owner /srv/a heir
runuser -u daemon cat /srv/a >/dev/null || fail "the ACL of root is gone"
su other -c 'cat /srv/b' >/dev/null || fail "the group cannot read"
