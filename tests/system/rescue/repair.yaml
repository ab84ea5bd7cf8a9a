# For a disk whose upgrade was cut off: /sbin/init leads to a version that is gone, and the new one is not executable.
ccm:
  resources:
    - file:
        - /lib/init-2: {ensure: present, mode: "0755"}
        - /etc/motd: {ensure: present, content: "Repaired {{ Facts.host.info.hostname }}.\n", mode: "0644"}
    - link:
        - /sbin/init: {target: /lib/init-2}
    # A program of the disk runs. It creates a file in /run.
    - exec:
        - /sbin/init start: {refreshonly: true, subscribe: ["link#/sbin/init"]}
