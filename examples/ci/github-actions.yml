# Copy this file to .github/workflows/, and set the repository variable TERN_DEB to the URL of Tern's amd64 package.
on: push
permissions: {contents: read}
jobs:
  failover:
    runs-on: ubuntu-24.04
    env: {TERN_DEB: "${{ vars.TERN_DEB }}"}
    steps:
      - uses: actions/checkout@v5
      - run: curl -fsSL -o /tmp/tern.deb "$TERN_DEB"
      - run: sudo apt-get update && sudo apt-get install -y /tmp/tern.deb iproute2 nftables
      # A system needs user namespaces, which Ubuntu 24.04 forbids by default.
      - run: sudo sysctl -e kernel.apparmor_restrict_unprivileged_userns=0
      # Replace this small system with the cluster file of your own.
      - run: tern init --system >system.yaml
      - run: tern run quick --cluster system.yaml --out results
      # The other files of a run can hold keys, data and the values of variables.
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with: {name: tern-report, path: results/report.html}
