data: {port: 8080}
