data: {word: cached}
