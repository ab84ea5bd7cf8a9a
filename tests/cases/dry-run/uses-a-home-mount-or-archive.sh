# Later resources use a file of a new home, a directory of a new mount, a program of an archive, and a file of a scaffold's `post`.
# Right: each dry run succeeds, as its real run does.
succeeds() { printf -- '- %s\n' "$@" | manifest; applies --noop m.yaml; applies; }
mkdir -p /srv/disk/www app/bin templates; touch /etc/skel/.profile; echo a >templates/map
install /dev/stdin app/bin/tool <<<'#!/bin/sh'; tar cf app.tar -C app bin
succeeds 'user: [ann: {}]' 'line: [/home/ann/.profile: {line: umask 027}]'
succeeds 'mount: [/srv/data: {device: /srv/disk, fstype: none, options: bind}]' 'file: [/srv/data/www/a: {ensure: present}]'
succeeds 'archive: [/opt/app.tar: {ensure: present, url: /case/app.tar, extract_parent: /usr/local}]' 'exec: [tool: {}]'
succeeds 'scaffold: [/srv/mail: {ensure: present, source: templates, post: [map: "cp {} /srv/map.db"]}]' 'line: [/srv/map.db: {line: b}]'
