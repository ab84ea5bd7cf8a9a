# Calls ccm-stick with the init and mdev of BusyBox.
ccm:
  resources:
    - exec:
        - check for mdev:
            provider: shell
            unless: test -f /etc/inittab && command -v mdev
            command: echo 'this needs systemd with udev, BusyBox with mdev, or OpenWrt' >&2; false
        - check that mdev gets events:
            provider: shell
            unless: pidof mdev || grep -qs mdev /proc/sys/kernel/hotplug
            command: echo 'mdev does not run, so start `mdev -d` at boot' >&2; false
            control: { unless: "lookup('facts.offline', false)" }

    - line:
        - ccm-stick at boot:
            path: /etc/inittab
            line: "::once:/usr/local/sbin/ccm-stick"
            pattern: /ccm-stick$
        # After a line with a dash, mdev goes on to the system's own lines.
        - ccm-stick for sticks:
            path: /etc/mdev.conf
            line: "-sd[a-z]+[0-9]* 0:0 660 @/usr/local/sbin/ccm-stick --hotplug /dev/$MDEV >/dev/null 2>&1 &"
            pattern: "/ccm-stick --hotplug "
            position: start
            create: true

    # This boot had no call of ccm-stick, and the daemon reads its rules only once.
    - exec:
        - watch for sticks:
            provider: shell
            command: touch /run/ccm-stick.booted && if pidof mdev; then killall mdev && mdev -d; fi
            refreshonly: true
            subscribe: ["line#ccm-stick *"]
            control: { unless: "lookup('facts.offline', false)" }
