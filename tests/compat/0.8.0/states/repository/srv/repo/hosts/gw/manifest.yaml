ccm:
  strict: true
  shared_data: [../../shared.yaml]
  secrets: [../../secrets.age]
  resources:
    - apply: {name: ../../roles/web}
