manifests: [http://127.0.0.1/m.yaml]
undo_on_failure: true
confirm_within: 1m
