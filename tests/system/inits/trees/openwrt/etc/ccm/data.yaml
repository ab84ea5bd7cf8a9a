data: { key: key-of-the-guests }
