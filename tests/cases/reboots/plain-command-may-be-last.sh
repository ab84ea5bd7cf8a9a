# A command reboots without `reboots: true`, as the last resource of a role.
# Right: it runs with a warning if nothing follows. If a resource of the caller would race it, it fails, also in a dry run.
. "$LIB/slips.sh"
printf '#!/bin/sh\ntouch /srv/rebooted\n' >/srv/reboot; chmod +x /srv/reboot
manifest role.yaml <<<'- exec: [/srv/reboot: {}]'
manifest <<<$'- apply: [role.yaml: {}]\n- file: [/srv/last: {content: x}]'
refuses 4 '[unmarked-reboot]' --noop m.yaml
refuses 4 '[unmarked-reboot]'; [ ! -e /srv/rebooted ] || fail "the command has run"
manifest <<<'- apply: [role.yaml: {}]'
warns '[unmarked-reboot]'; [ -e /srv/rebooted ] || fail "the command has not run"
