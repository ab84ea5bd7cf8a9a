resources: [file: {name: /srv/list, source: modules/list/list}]
