# A role changes cmdline.txt and reboots. The caller's next resource needs the new kernel parameter.
# Right: the run stops there with exit code 8 until the machine has booted. Then it finishes. The command runs once.
. "$LIB/boots.sh"
program reboot; mkdir board; echo 'root=/dev/mmcblk0p2' >/srv/cmdline.txt
manifest board/manifest.yaml <<'M'
- file: [/srv/cmdline.txt: {ensure: present, into: words, values: {cgroup_memory: 1}}]
- exec: [/opt/reboot: {reboots: true, refreshonly: true, subscribe: ["file#/srv/cmdline.txt"]}]
M
strict <<'M'
- apply: [board: {}]
- file: [/srv/later: {ensure: present}]
M
applies --noop m.yaml; calls reboot 0
grep -qF /srv/later out.txt || fail "the dry run stops at the reboot"
ends 8 ccm apply m.yaml; calls reboot 1
ends 8 ccm apply --detailed-exitcodes m.yaml; calls reboot 1
applies --monitor-only m.yaml
[ ! -e /srv/later ] || fail "the run went on before the boot"
boot; applies; quietly test -e /srv/later; stable; calls reboot 1
