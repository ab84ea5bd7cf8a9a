# A tree comes from git, which cannot store the mode 1777. A second resource gives that mode to one directory.
# Right: `strict` accepts it, since the copy leaves a sticky directory alone.
mkdir -p tree/spool
cat >m.yaml <<<'ccm: {strict: true, resources: [file: [/srv/app: {ensure: directory, source: tree, recurse: true}, /srv/app/spool: {ensure: directory, mode: "1777"}]]}'
applies; stable; [ "$(stat -c %a /srv/app/spool)" = 1777 ] || fail "not sticky"
