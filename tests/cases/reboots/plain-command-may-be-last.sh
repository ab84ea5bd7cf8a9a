# A command reboots without `reboots: true`, as the last resource of a role. The case makes only dry runs.
# Right: it gets a warning if nothing follows. If a resource of the caller would race it, it fails.
. "$LIB/slips.sh"
rm -f /{usr/,}{s,}bin/reboot; install /bin/true /sbin/reboot
manifest role.yaml <<<'- exec: [reboot: {}]'
manifest <<<$'- apply: [role.yaml: {}]\n- file: [/srv/last: {content: x}]'
refuses 4 '[unmarked-reboot]' --noop m.yaml
manifest <<<'- apply: [role.yaml: {}]'
warns '[unmarked-reboot]' --noop m.yaml
