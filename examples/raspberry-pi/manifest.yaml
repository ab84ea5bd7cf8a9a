# A Raspberry Pi without a screen, which reads sensors: from a fresh Raspberry Pi OS to its own
# name, buses and user, with few writes to the SD card.
#
#     ccm apply --noop --diff examples/raspberry-pi     shows what would change
#     ccm apply examples/raspberry-pi                   does it, as root
#
# Put your own key below first. The firmware reads config.txt and cmdline.txt at the next boot.
# Once the card is read-only, add --remount / --remount /boot/firmware.
data:
  name: greenhouse
  zone: Europe/Berlin
  # Name the account from the Imager, and enable ssh there. A new account cannot use sudo.
  admin: ann
  # Public keys, each as in ~/.ssh/id_ed25519.pub.
  keys: []
  # Before Debian 12 it is /boot.
  boot: /boot/firmware
  swap: 256M
  # With true, the card is read-only from the next boot on, and has no swap.
  read_only: false

ccm:
  resources:
    # Only these keys change. Comments, other overlays and other boards stay.
    - file:
        - "{{ Data.boot }}/config.txt":
            ensure: present
            into: ini
            backup: true
            values:
              # Above the first section.
              camera_auto_detect: 0
              dtparam=audio: "off"
              dtparam=i2c_arm: "on"
              pi4:
                arm_boost: null
              all:
                gpu_mem: 16
                # A thermometer on pin 4.
                dtoverlay=w1-gpio: gpiopin=4

    - module:
        - i2c-dev: {}

    # The cloud-init of Raspberry Pi OS 13 can reset the name and /etc/hosts at each boot. It is
    # needed only once, to create the account from the Imager.
    - file:
        - /etc/cloud/cloud-init.disabled:
            content: ""
            control: { if: "fileExists('/var/lib/cloud/instance')" }

    - hostname:
        - "{{ Data.name }}": {}

    # sudo looks up the name of the machine.
    - line:
        - own address:
            path: /etc/hosts
            pattern: '^127\.0\.1\.1\s'
            line: "127.0.1.1\t{{ Data.name }}"

    - timezone:
        - "{{ Data.zone }}": {}

    - group:
        - i2c: { system: true }

    - user:
        - "{{ Data.admin }}":
            shell: /bin/bash
            groups: [i2c]
            authorized_keys: "{{ Data.keys }}"

    # The journal stays in memory.
    - file:
        - /etc/systemd/journald.conf:
            ensure: present
            into: ini
            values:
              Journal: { Storage: volatile, RuntimeMaxUse: 16M }

    - service:
        - systemd-journald:
            subscribe: [file#/etc/systemd/journald.conf]

    # The firmware gives the words of cmdline.txt to the kernel. All others keep their places.
    - file:
        - "{{ Data.boot }}/cmdline.txt":
            ensure: present
            into: words
            # Reboot ten seconds after a crash of the kernel.
            values: { panic: 10 }

    # A swap file would keep the root writable.
    - swap:
        - /swapfile:
            size: "{{ Data.swap }}"
            control: { unless: Data.read_only }

    - apply:
        - read-only.yaml:
            data: { boot: "{{ Data.boot }}" }
            control: { if: Data.read_only }
