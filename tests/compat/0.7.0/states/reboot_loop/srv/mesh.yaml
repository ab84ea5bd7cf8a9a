machines: {gw: {modules: [device]}}
