ccm:
  resources:
    - file: {name: /etc/hosts, ensure: present, into: block, content: "192.0.2.1 first\n"}
    - file: {name: /etc/hosts, alias: second, ensure: present, into: block, content: "192.0.2.2 second\n"}
    - cron: {name: tidy, ensure: present, schedule: "1 2 * * *", command: "/bin/date +%s"}
    - sysctl: {name: net.ipv4.ip_forward, ensure: present, value: "1"}
    - module: {name: tun, ensure: present}
    - mount: {name: /srv/www, ensure: present, device: LABEL=data, fstype: ext4}
