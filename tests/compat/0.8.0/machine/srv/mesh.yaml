{suffix: mesh.example, machines: {gw: {address: 192.0.2.3, modules: [network]}}}
