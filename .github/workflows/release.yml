# Publishes a release for a tag such as v0.4.0 (docs/internals/releasing.md).
name: Release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions:
  contents: read
jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    # Only programs from Debian 12 run on all the supported distributions.
    container:
      image: swift:6.3-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: scripts/prepare package
      - run: scripts/release --tag "$GITHUB_REF_NAME" --out dist
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.architecture }}
          path: dist
          compression-level: 0
  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
      # Both builds have tern-etcdctl, with the same bytes.
      - name: Merge and verify the files
        run: |
          mkdir release
          cp amd64/* release
          cp arm64/* release
          sort -k 2 amd64/SHA256SUMS arm64/SHA256SUMS | uniq >release/SHA256SUMS
          cd release
          sha256sum --check --strict SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" release/* --verify-tag --notes "See [the changelog]($CHANGELOG)."
        env:
          CHANGELOG: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.sha }}/CHANGELOG.md
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
