manifests: [http://127.0.0.1/m.yaml]
confirm_within: 10m
