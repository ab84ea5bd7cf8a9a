# A plain reboot is the last resource, or is not due. The case makes only dry runs.
# Right: both are accepted.
. "$LIB/slips.sh"
# A dry run looks for the program, which a container may lack.
rm -f /{usr/,}{s,}bin/reboot; install /bin/true /sbin/reboot
manifest <<<$'- file: [/etc/out: {content: new}]\n- exec: [reboot: {refreshonly: true, subscribe: ["file#/etc/out"]}]'
applies --noop m.yaml; has unmarked-reboot
manifest <<<$'- exec: [reboot: {creates: /etc}]\n- file: [/etc/out: {content: new}]'
applies --noop m.yaml
