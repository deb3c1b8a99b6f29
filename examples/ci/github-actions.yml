# Copy this file to .github/workflows/. Set the repository variables TERN_REPOSITORY (OWNER/NAME of Tern's
# source) and TERN_REF (a commit of it). In Tern's own repository, leave both unset.
name: Failover
on: [push, workflow_dispatch]
permissions:
  contents: read
jobs:
  failover:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: swift:6.3-bookworm
      options: --init
    steps:
      - name: Check out your project
        uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check out Tern
        id: source
        uses: actions/checkout@v5
        with:
          repository: ${{ vars.TERN_REPOSITORY || github.repository }}
          ref: ${{ vars.TERN_REF }}
          path: tern
          persist-credentials: false
      - name: Install the libraries and etcd
        run: tern/scripts/prepare run
      - name: Cache tern
        id: cache
        uses: actions/cache@v4
        with:
          path: tern-bin
          key: tern-bookworm-${{ runner.arch }}-${{ steps.source.outputs.commit }}
      - name: Build tern
        if: steps.cache.outputs.cache-hit != 'true'
        run: |
          tern/scripts/build tern
          install -D tern/.build/release/tern tern-bin/tern
      # Replace job.sh with a copy that runs your own experiments and service.
      - name: Run the experiments
        run: PATH="$PWD/tern-bin:$PATH" tern/examples/ci/job.sh
      - name: Show the verdicts
        if: ${{ !cancelled() }}
        run: |
          for summary in tern-results/*/summary.md; do
            if [ -f "$summary" ]; then cat "$summary"; echo; fi
          done >>"$GITHUB_STEP_SUMMARY"
      - name: Keep the reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: tern-results
          path: |
            tern-results
            !tern-results/**/data/**
            !tern-results/**/tern-secrets/**
