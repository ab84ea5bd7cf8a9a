# A site drops its firewall and a kept service, with their units and programs.
# Right: both can still start. The files of a third service go, and so do rules of sudo that a unit names.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
boot_systemd
revision <<'END'
- file:
    - "/srv/{{ Item }}": {each: [firewall, authorized_keys_sync, other], content: "#!/bin/sh\nexec sleep 9999\n", mode: "0755"}
    - "/etc/systemd/system/{{ Item }}.service":
        each: [firewall, authorized_keys_sync, other]
        content: "# See /etc/sudoers.d/bob\n[Service]\nExecStart=/srv/{{ Item }}\n[Install]\nWantedBy=multi-user.target\n"
    - /etc/sudoers.d/bob: {content: "bob ALL=(ALL) ALL\n", mode: "0440", parents: true}
- service: ["{{ Item }}": {each: [firewall, authorized_keys_sync, other], enable: true}]
END
applies
revision 'keep: ["service#authorized_keys_sync"]' <<<"$(files a)"; applies; reports file#/srv/firewall 'a service that stays needs it'
gone /etc/sudoers.d/bob /srv/other /etc/systemd/system/other.service
stable; there /srv/{firewall,authorized_keys_sync}; quietly systemctl daemon-reload; quietly systemctl restart firewall authorized_keys_sync
