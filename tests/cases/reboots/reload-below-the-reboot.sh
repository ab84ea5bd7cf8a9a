# A trial over ssh changes sshd's file and a kernel parameter. The reload of sshd is written below the reboot.
# Right: the trial is not kept, and the advice is to move the reload above the reboot.
# Tier: slow
. "$LIB/ssh.sh"
. "$LIB/boots.sh"
need systemctl
target pi 2201; installed; program reboot "$NEW_BOOT"
printf '#!/bin/sh\nPATH=/usr/sbin:/usr/bin exec service "$@"\n' | install /dev/stdin /opt/box/service
manifest <<'END'
- file: [/etc/ssh/sshd_config.d/site.conf: {content: "MaxAuthTries 5\n"}, /srv/cmdline: {content: x}]
- exec:
    - /opt/reboot: {reboots: true, refreshonly: true, subscribe: ["file#/srv/cmdline"]}
    - service ssh reload: {refreshonly: true, subscribe: ["file#/etc/ssh/*"]}
END
ends 4 ccm apply --host pi --confirm-within 10m m.yaml
calls reboot 0
grep -qE '(above|before) .*reboot' out.txt || fail "wrong advice: $(grep -o 'nothing reloads.*' out.txt)"
