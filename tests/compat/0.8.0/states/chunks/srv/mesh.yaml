machines: {gw: {modules: [list]}}
