# Builds and publishes a release when its tag is pushed, such as v1.2.3.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
jobs:
  release:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: .ci/release "$GITHUB_REF_NAME"
        env:
          CCM_MAINTAINER: ${{ vars.CCM_MAINTAINER }}
      - run: gh release create "$GITHUB_REF_NAME" --notes-file dist/*/NOTES.md dist/*/*
        env:
          GH_TOKEN: ${{ github.token }}
