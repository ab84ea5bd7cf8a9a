ccm:
  resources:
    - cron: {name: report, ensure: present, schedule: "3 4 * * *", command: /bin/true}
