# The machines. ssh finds them by their names, unless you add an `address`.
machines:
  gate: { account: root, manifest: gate.yaml }
  nas: { account: root, manifest: nas.yaml }
