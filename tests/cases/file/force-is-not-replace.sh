# A file has `force: false`, which in Ansible keeps the existing content.
# Right: the run stops and names `replace: false`. Beside that, `force` is silent.
. "$LIB/slips.sh"
manifest <<<'- file: [/srv/a: {ensure: present, content: a, force: false}]'
refuses 1 'replace: false'
manifest <<<'- file: [/srv/a: {ensure: present, content: a, force: false, replace: false}]'
silent
