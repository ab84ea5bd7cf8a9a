# Compares the code with the last release, each week and before a release.
name: promises
on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  promises:
    runs-on: ubuntu-latest
    container:
      image: rust:1-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      # git distrusts a folder of another user.
      - run: chown -R root:root . "$HOME"
      - run: .ci/without-overlay .ci/promises
