ccm:
  resources:
    - package: {name: tree, ensure: latest, provider: opkg, refresh: 24h}
