# yaml-language-server: $schema=../experiment.schema.json
#
# Members are killed in the middle of writing the WAL, applying entries, committing, compacting,
# defragmenting and taking snapshots. It is also worth running with --cluster one.
#     tern run crash-points
apiVersion: tern/v1
kind: Experiment
description: Kills in the middle of writes, compactions and snapshots.
cluster: three
flags:
  snapshot-count: [50, 200]
  backend-batch-interval: [10ms, 100ms, 100ms, 2s]
  experimental-compaction-batch-limit: [10, 1000]
workload:
  kind: register
  keys: 16
rate: 300
clients: 6
# Some bugs need a store without other requests.
canary: false
duration: 1m
nemesis:
  weights: {kill: 8, pause: 1}
  crashPoints: ["@wal", "@apply", "@backend", "@compaction", "@defrag", "@snapshot"]
  interval: 2s..4s
  duration: 200ms..1s
  quiet: 3s
expectations:
  linearizable: true
  lostAcks: 0
