# Publishes a release for a tag such as v0.7.0 (packaging/README.md).
name: Release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yml
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    continue-on-error: ${{ matrix.architecture == 'arm64' }}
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
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.architecture }}
          path: dist
          compression-level: 0
  publish:
    needs: [test, build]
    # A build uploads its files only if it has passed, so the downloads decide which builds are required.
    if: ${{ !cancelled() && needs.test.result == 'success' }}
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with: {name: amd64, path: release}
      - uses: actions/download-artifact@v7
        id: arm64
        continue-on-error: true
        with: {name: arm64, path: arm64}
      # Both builds have tern-etcdctl, which does not depend on the architecture.
      - name: Add the files for arm64
        if: steps.arm64.outcome == 'success'
        run: |
          cp arm64/*arm64* release
          grep arm64 arm64/SHA256SUMS >>release/SHA256SUMS
      - name: Verify the files
        run: |
          cd release
          sha256sum --check --strict SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" release/* --verify-tag --notes "See [the changelog]($CHANGELOG)."
        env:
          CHANGELOG: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.sha }}/CHANGELOG.md
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
