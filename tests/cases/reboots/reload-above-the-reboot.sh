# A trial over ssh reloads sshd above the reboot. Another refresh is written below the reboot.
# Right: both parts are kept, and that refresh runs after the boot.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/boots.sh"
need systemctl
target pi 2201; installed; program reboot "$NEW_BOOT"
printf '#!/bin/sh\nPATH=/usr/sbin:/usr/bin exec service "$@"\n' | install /dev/stdin /opt/box/service
manifest <<'END'
- file: [/etc/ssh/sshd_config.d/site.conf: {content: "MaxAuthTries 5\n"}, /srv/cmdline: {content: x}]
- exec:
    - service ssh reload: {refreshonly: true, subscribe: ["file#/etc/ssh/*"]}
    - /opt/reboot: {reboots: true, refreshonly: true, subscribe: ["file#/srv/cmdline"]}
    - /bin/cp /opt/reboot.calls /opt/seen: {refreshonly: true, subscribe: ["file#/srv/cmdline"]}
END
applies --host pi --confirm-within 10m m.yaml; calls reboot 1; has_text /opt/seen x
