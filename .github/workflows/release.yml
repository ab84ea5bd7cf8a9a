# Tests, builds and publishes a release when its tag is pushed, such as v1.2.3.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  check:
    uses: ./.github/workflows/check.yml
  promises:
    uses: ./.github/workflows/promises.yml
  release:
    needs: [check, promises]
    runs-on: ubuntu-latest
    container: rust:1-bookworm
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      # git distrusts a folder of another user.
      - run: chown -R root:root . "$HOME"
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends gh
      - run: .ci/release "$GITHUB_REF_NAME"
        env:
          CCM_MAINTAINER: ${{ vars.CCM_MAINTAINER }}
      - run: gh release create "$GITHUB_REF_NAME" --notes-file dist/*/NOTES.md dist/*/*
        env:
          GH_TOKEN: ${{ github.token }}
