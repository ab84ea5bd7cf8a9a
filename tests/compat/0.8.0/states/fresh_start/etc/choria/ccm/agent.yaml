manifests: ["http://127.0.0.1/{{ Facts.host.info.hostname }}.ccm"]
confirm_within: 1h
