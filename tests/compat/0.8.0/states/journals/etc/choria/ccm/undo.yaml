always: true
max_runs: 3
max_size: 1M
