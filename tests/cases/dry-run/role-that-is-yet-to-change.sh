# A run updates a role, applies it, and uses a directory that only the new role has.
# Right: the dry run passes, as the run does. Without the update, it fails.
manifest role.yaml <<<'- file: [/srv: {ensure: directory}]'
manifest new.yaml <<<'- file: [/srv/new: {ensure: directory}]'
rest='- apply: [role.yaml: {}]
- file: [/srv/new/a: {ensure: present, content: a}]'
manifest <<<"$rest"
refuses 4 /srv/new --noop m.yaml
manifest <<<"- file: [$PWD/role.yaml: {ensure: present, source: new.yaml}]
$rest"
applies --noop m.yaml
applies m.yaml
