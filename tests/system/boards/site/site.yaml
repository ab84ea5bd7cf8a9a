ccm:
  resources:
    # Only a boot reads this file. Without the driver, there is no /dev/vda.
    - line:
        - /tree/modules: {ensure: present, line: /tree/virtio_blk.ko}
    - exec:
        - reboot: {reboots: true, refreshonly: true, subscribe: ["line#/tree/modules"]}
        - echo refreshed >>/root/refreshes: {provider: shell, refreshonly: true, subscribe: ["line#/tree/modules"], undo: "true"}
        - mkfs.ext4 -q /dev/vda: {unless: /tree/uuid /dev/vda, pure: true, undo: "true"}
    - apply:
        - data: {}
