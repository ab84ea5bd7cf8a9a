resources: [exec: {name: /bin/true}]
