# What must hold before a change lands or is released. The scripts install what they need.
name: check
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        job: [lint, rust, cases, slips]
    runs-on: ubuntu-latest
    # The cases copy this Debian 12, and mount file systems.
    container:
      image: rust:1-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v7
      # Debian's Go is too old for nats-server.
      - uses: actions/setup-go@v7
        with: { go-version: stable, cache: false }
      # The dependencies, as downloaded and as compiled, and the programs that the tests build.
      - uses: actions/cache@v5
        with:
          key: ${{ matrix.job }}-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'cross/versions', 'xtask/src/support/tools.rs') }}
          path: |
            /usr/local/cargo/registry
            target/*/build
            target/tools
      # git distrusts a folder of another user.
      - run: chown -R root:root . "$HOME"
      - run: .ci/without-overlay .ci/run ${{ matrix.job }}
  audit:
    runs-on: ubuntu-latest
    container: rust:1-bookworm
    steps:
      - uses: actions/checkout@v7
      - run: .ci/audit
