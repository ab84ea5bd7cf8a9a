# A selected backup is skipped, because it requires something that is not selected.
# Right: as after a failure, no directory is removed or purged, its role meets no `require`, and fail_on_error ends the run.
mkdir tree /srv/{old,conf.d}; touch /srv/{old,conf.d}/data
manifest backup.yaml <<<'- exec: [cp -r /srv/old /srv/conf.d /srv/backups: {require: ["file#/srv/backups"]}]'
manifest clean.yaml <<'END'
- file:
    - /srv/old: {ensure: absent, force: true}
    - /srv/conf.d: {ensure: directory, source: tree, recurse: true, purge: true}
END
manifest <<'END'
- file: [/srv/backups: {ensure: directory}]
- apply: [backup.yaml: {}, clean.yaml: {}]
- file: [/srv/saved: {ensure: present, require: ["apply#backup.yaml"]}, /srv/last: {ensure: present}]
END
refuses 4 'is not selected' m.yaml --select '*.yaml' --select 'file#/srv/saved'
[ -e /srv/old/data ] && [ -e /srv/conf.d/data ] || fail "files are removed without their backup"
[ ! -e /srv/saved ] || fail "the role has met a requirement without its backup"
echo '  fail_on_error: true' >>m.yaml
refuses 4 Terminating m.yaml --select backup.yaml --select 'file#/srv/last'
[ ! -e /srv/last ] || fail "the run has gone on"
applies m.yaml --select '*.yaml' --select 'file#/srv/backups'
[ -e /srv/backups/old/data ] && [ ! -e /srv/old ] || fail "the directory has not moved"
