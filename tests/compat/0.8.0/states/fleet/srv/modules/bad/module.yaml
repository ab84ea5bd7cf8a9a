resources: [exec: {name: /bin/false}]
