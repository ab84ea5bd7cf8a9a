manifests: [http://127.0.0.1/repo.ccm, obj://FLEET/gw]
