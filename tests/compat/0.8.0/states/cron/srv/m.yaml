ccm:
  resources:
    - cron: {name: tidy, schedule: '1 2 * * *', command: echo 2}
