# A file in a home has `owner: root`, and a link lies in a directory of a service. Both have `parents`.
# Right: the new directories belong to root.
useradd -m ann; install -d -o daemon /srv/app
manifest <<'END'
- file: [/home/ann/rules/list: {content: x, owner: root, parents: true}]
- link: [/srv/app/conf.d/hosts: {target: /etc/hosts, parents: true}]
END
applies; has_owner /home/ann/rules root; has_owner /srv/app/conf.d root
