manifests: [obj://FLEET/gw]
report: kv://FLEET_STATUS
