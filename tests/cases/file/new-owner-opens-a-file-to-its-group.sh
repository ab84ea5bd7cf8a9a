# Gives private paths to root, also with new content and in a copied folder. Their old owner has shared them with one daemon, by an ACL.
# Right: the group keeps what the ACL gave it, as after `setfacl -b`.
need setfacl
groupadd team; useradd -g team app; mkdir tree /srv/tree; echo secret | tee tree/same >/dev/null; echo new >tree/other
install -d -m 2700 -o app -g team /srv/folder
for name in token content keys mounted shared tree/same tree/other; do install -m 600 -o app -g team <(echo secret) /srv/$name; done
chmod 640 /srv/shared; quietly mount --bind /srv/mounted /srv/mounted
paths=(/srv/{token,content,keys,mounted,shared,folder,tree/same,tree/other}); quietly setfacl -m u:daemon:rwX "${paths[@]}"
manifest <<'END'
- file:
    - defaults: {owner: root}
    - /srv/token: {ensure: present}
    - /srv/content: {content: new}
    - /srv/keys: {into: ini, values: {a: 1}}
    - /srv/mounted: {content: new}
    - /srv/shared: {ensure: present}
    - /srv/folder: {ensure: directory}
    - /srv/tree: {ensure: directory, source: tree, recurse: true}
END
applies; has_modes '600 600 600 600 640 2700 600 600' "${paths[@]}"; stable
for path in "${paths[@]}"; do has_owner "$path" root; done
