manifests: [http://127.0.0.1/site.2.ccm, obj://FLEET/gw.ccm, http://127.0.0.1/m.yaml]
external_data_url: http://127.0.0.1/data.yaml
monitor_port: 9100
