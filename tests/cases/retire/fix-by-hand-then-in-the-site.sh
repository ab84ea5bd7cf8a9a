# The user corrects a file, a block, a link and a job on the machine, and then makes the same changes in the site. Later the site drops them.
# Right: they are retired. Each is exactly what the site's last run wanted.
. "$LIB/retire.sh"
things() { revision_with "- file: [/etc/relay.conf: {content: 'port $1'}, /etc/hosts: {into: block, content: '10.0.0.1 port$1'}]
- link: [/etc/relay.current: {target: port$1}]
- cron: [relay: {command: 'echo port$1', schedule: '0 3 * * *'}]"; }
things 80; applies
sed -i -E 's/(port ?)80/\181/' /etc/relay.conf /etc/hosts /etc/cron.d/relay; ln -sfn port81 /etc/relay.current
things 81; stable
revision_with; applies
gone /etc/relay.conf /etc/relay.current /etc/cron.d/relay; ! grep -q port81 /etc/hosts || fail "the block is still there"
