ccm:
  resources:
    - hostname: {name: board}
    - group: {name: staff}
    - cron: {name: tidy, schedule: "1 2 * * *", command: /bin/true}
    - sysctl: {name: net.ipv4.ip_forward, value: "1"}
    - module: {name: tun}
    - mount: {name: /srv/data, ensure: present, device: LABEL=data, fstype: ext4}
