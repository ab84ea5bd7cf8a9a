# Builds the manual as a site, and publishes that of main with GitHub Pages.
name: book
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency: book-${{ github.ref }}
env:
  BOOK_TOOL: mdbook@0.5.2
jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/cache@v5
        id: cache
        with:
          key: ${{ env.BOOK_TOOL }}
          path: ~/.cargo/bin/mdbook
      - if: steps.cache.outputs.cache-hit != 'true'
        run: cargo install --locked "$BOOK_TOOL"
      - run: cargo xtask book --source "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_SHA"
      - uses: actions/upload-pages-artifact@v4
        with:
          path: target/book/site
  publish:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - uses: actions/deploy-pages@v4
        id: pages
