machines: {gw: {modules: [good]}, nas: {modules: [bad]}}
