# What the examples for initramfs-tools, dracut and mkinitcpio apply before the system starts. They use `--root`, so paths
# are those of that system. A signed bundle, early.ccm, may take the place of this file.
ccm:
  resources:
    - file:
        - /etc/motd:
            content: "Prepared by ccm before the system started.\n"
            owner: "0"
            group: "0"
            mode: "0644"
