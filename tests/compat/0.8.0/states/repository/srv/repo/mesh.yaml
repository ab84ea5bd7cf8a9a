machines: {gw: {modules: [motd], manifest: hosts/gw}, nas: {manifest: hosts/nas}}
