ccm:
  resources:
    - mount:
        - /srv/data:
            device: "UUID={{ output(['/tree/uuid', '/dev/vda']) }}"
            fstype: ext4
            # OpenWrt would need the package block-mount.
            control: {unless: "Facts.host.info.platform == 'openwrt'"}
    - file:
        - /srv/data/uuid: {ensure: present, parents: true, content: "{{ output(['/tree/uuid', '/dev/vda']) }}"}
