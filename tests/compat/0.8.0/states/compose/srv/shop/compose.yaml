services:
  web: {image: web}
  db: {image: db}
