machines:
  gw: {address: 10.20.0.1, wireguard: {public_key: 'MDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDE=', endpoint: '127.0.0.1:4000'}}
  web: {address: 10.20.0.2, wireguard: {public_key: 'MDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDI=', endpoint: '127.0.0.2:4000'}}
