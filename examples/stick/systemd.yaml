# Calls ccm-stick with systemd and udev.
ccm:
  resources:
    - file:
        - defaults: { parents: true, mode: "0644" }
        # Without RefuseManualStop, needrestart would restart a unit in the middle of its run.
        # With KillMode, programs that the site has started go on.
        # Some boots never end, so the script does the waiting, for a limited time. As a oneshot, this unit would delay the boot.
        - /etc/systemd/system/ccm-stick.service:
            content: |
              [Unit]
              Description=Finishes the update from a stick
              RefuseManualStop=yes

              [Service]
              Type=simple
              ExecStart=/usr/local/sbin/ccm-stick
              KillMode=process
        - /etc/systemd/system/ccm-stick@.service:
            content: |
              [Unit]
              Description=Updates this device from the stick /dev/%I
              DefaultDependencies=no
              After=local-fs.target
              Before=shutdown.target
              Conflicts=shutdown.target
              RefuseManualStop=yes

              [Service]
              Type=oneshot
              ExecStart=/usr/local/sbin/ccm-stick --wait /dev/%I
              KillMode=process
        - /etc/udev/rules.d/90-ccm-stick.rules:
            content: |
              SUBSYSTEM=="block", SUBSYSTEMS=="usb", ENV{ID_FS_TYPE}=="vfat|exfat", ENV{SYSTEMD_WANTS}+="ccm-stick@%k.service"

    - link:
        - /etc/systemd/system/multi-user.target.wants/ccm-stick.service: { target: ../ccm-stick.service, parents: true }
