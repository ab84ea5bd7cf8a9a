# Calls ccm-stick on OpenWrt. The firmware needs kmod-usb-storage and kmod-fs-vfat, and for large sticks kmod-fs-exfat.
ccm:
  resources:
    - file:
        - defaults: { parents: true, mode: "0644" }
        - /etc/hotplug.d/block/90-ccm-stick:
            content: |
              [ "$ACTION" != add ] || /usr/local/sbin/ccm-stick --hotplug "/dev/$DEVNAME" >/dev/null 2>&1 &
        - /etc/init.d/ccm-stick:
            mode: "0755"
            content: |
              #!/bin/sh /etc/rc.common
              START=99
              boot() { /usr/local/sbin/ccm-stick >/dev/null 2>&1 & }

    - link:
        - /etc/rc.d/S99ccm-stick: { target: ../init.d/ccm-stick }

    # This boot had no call of ccm-stick.
    - exec:
        - watch for sticks:
            provider: shell
            command: cd /run || cd /var/run; touch ccm-stick.booted
            refreshonly: true
            subscribe: ["file#/etc/init.d/ccm-stick"]
            control: { unless: "lookup('facts.offline', false)" }
