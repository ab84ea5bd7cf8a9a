# The last run on an image that is copied to many boards. docs/rescue.md has the commands, which put
# the board's `ccm` and `site.tgz` into this folder. The unit comes from examples/first-boot.
ccm:
  fail_on_error: true
  resources:
    # Each board applies the site at its first boot.
    - file:
        - defaults: { ensure: present, parents: true }
        - /usr/bin/ccm: { source: ccm, mode: "0755" }
        - /etc/ccm/site.tgz: { source: site.tgz, mode: "0600" }
        - /etc/systemd/system/ccm-first-boot.service:
            source: ../../first-boot/ccm-first-boot.service
            mode: "0644"
        - /etc/systemd/system/ccm-first-boot.service.d/site.conf:
            content: |
              [Service]
              Environment=SITE=/etc/ccm/site.tgz
    - service:
        - ccm-first-boot: { ensure: unmanaged, enable: true }

    # Each board makes its own host keys and machine id.
    - file:
        - /etc/systemd/system/ssh.service.d/host-keys.conf:
            ensure: present
            parents: true
            content: |
              [Service]
              ExecStartPre=
              ExecStartPre=/usr/bin/ssh-keygen -A
              ExecStartPre=/usr/sbin/sshd -t
              # A slow board needs minutes for an RSA key.
              TimeoutStartSec=30min
    - file:
        - defaults: { control: { if: "lookup('facts.offline', false)" } }
        - /etc/machine-id: { ensure: present, content: "" }
        - /var/lib/dbus/machine-id: { ensure: absent }
    - exec:
        - rm -f /etc/ssh/ssh_host_*:
            provider: shell
            onlyif: ls /etc/ssh/ssh_host_*
            require: [file#/etc/systemd/system/ssh.service.d/host-keys.conf]
            control: { if: "lookup('facts.offline', false)" }
