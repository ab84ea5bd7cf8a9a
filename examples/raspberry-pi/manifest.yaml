# A Raspberry Pi without a screen, which reads sensors: from a fresh Raspberry Pi OS to its own
# name, buses and user, with few writes to the SD card.
#
#     ccm apply --noop --diff examples/raspberry-pi/manifest.yaml     shows what would change
#     ccm apply examples/raspberry-pi/manifest.yaml                   does it, as root
#
# Put your own key below first. The firmware reads config.txt at the next boot.
data:
  name: greenhouse
  zone: Europe/Berlin
  admin: ann
  keys:
    - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA replace-me
  # Before Debian 12 it is /boot/config.txt.
  config: /boot/firmware/config.txt

ccm:
  resources:
    # Only these keys change. Comments, other overlays and other boards stay.
    - file:
        - "{{ Data.config }}":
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
