# An agent's trial runs a command without `undo`, and then fails.
# Right: as docs/fleet/agent.md says, the command's own file stays, and the file that stops logins goes.
need busybox systemctl
. "$LIB/agent-revisions.sh"
printf 'manifests: [%s]\nconfirm_within: 10m\n' $web/m.yaml >/etc/choria/ccm/agent.yaml
manifest www/m.yaml <<<'- exec: [touch /etc/app.key /etc/nologin: {}, /bin/false: {}]'
ccm agent 2>agent.log &
state undone
[ -e /etc/app.key ] || fail "the command's own file is gone"
[ ! -e /etc/nologin ] || fail "nobody can log in"
