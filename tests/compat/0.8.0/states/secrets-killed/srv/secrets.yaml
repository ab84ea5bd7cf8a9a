data: {word: new-test-only}
