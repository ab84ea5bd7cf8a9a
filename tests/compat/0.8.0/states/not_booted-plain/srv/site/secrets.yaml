data: {one: test-only-1, two: test-only-2}
