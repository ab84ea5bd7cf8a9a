# Makes the SD card read-only from the next boot on, so that a power cut cannot damage it.
# In a chroot, apply it last: afterwards, there may be no name servers until the boot.
data:
  # The mount point of the partition with the firmware.
  # @require
  boot:

ccm:
  fail_on_error: true
  resources:
    # These services make swap of their own at each boot. Raspberry Pi OS 13 has the second.
    - package:
        - dphys-swapfile: { ensure: absent }
        - rpi-swap: { ensure: absent }

    - swap:
        - "*": { ensure: absent }

    # What programs write there is lost at each boot.
    - mount:
        - "{{ Key }}":
            each:
              /tmp: "1777"
              /var/tmp: "1777"
              /var/log: "0755"
              /var/lib/sudo: "0711"
              /var/lib/systemd/timesync: "0755"
              /var/lib/NetworkManager: "0700"
            ensure: present
            device: tmpfs
            fstype: tmpfs
            options: "mode={{ Item }},nosuid,nodev"

        # Without a device, the entries keep the PARTUUID of this card.
        - /: { ensure: present, options: "ro,noatime" }
        - "{{ Data.boot }}": { ensure: present, options: ro }

    # NetworkManager cannot write to /etc any more, and keeps the name servers in /run too.
    - link:
        - /etc/resolv.conf:
            target: /run/NetworkManager/resolv.conf
            force: true
            control:
              # A card that is not booted has an empty /run. There it counts whether NetworkManager is enabled.
              if: >-
                lookup('facts.offline', false)
                ? fileExists('/etc/systemd/system/multi-user.target.wants/NetworkManager.service')
                : fileExists('/run/NetworkManager/resolv.conf')
              unless: >-
                let masked = '/etc/systemd/system/NetworkManager.service';
                fileExists(masked) && succeeds(['test', '-c', masked])
